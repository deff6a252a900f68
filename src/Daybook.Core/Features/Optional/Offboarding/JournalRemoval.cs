using System.Collections.Concurrent;
using System.Text.Json;
using Daybook.Core.Log;
using Daybook.Scheduling;

namespace Daybook.Core.Features;

/// <summary>The step of a deletion that places the order of a <see cref="TenantRemoval"/>, and follows it to its end.</summary>
internal sealed class JournalRemoval(OffboardingBook book)
{
    public const string Kind = "tenant deletion";

    private static readonly Backoff s_pauses = new(TimeSpan.FromMilliseconds(20), TimeSpan.FromSeconds(1));

    /// <summary>An error that ends sooner, such as that of a change of owner, is not reported.</summary>
    private static readonly TimeSpan s_quiet = TimeSpan.FromSeconds(10);

    /// <summary>An order restarts the lead partition, and this step with it. Placing it again each time might never end. The value says
    /// whether it was forced.</summary>
    private readonly ConcurrentDictionary<string, bool> _placed = new(StringComparer.Ordinal);

    public static RemovalOrder OrderOf(string tenant, DateTimeOffset since, bool force) => new(
        $"tenant-{CommandId.From(Kind, tenant).Value:N}", Kind,
        JsonSerializer.Serialize(new TenantDeleted(tenant, since), OffboardingJson.Default.TenantDeleted)) { Force = force };

    public static TenantDeleted NoticeOf(RemovalOrder order) =>
        JsonSerializer.Deserialize(order.Content, OffboardingJson.Default.TenantDeleted)!;

    /// <inheritdoc cref="TenantPlan.RunAsync"/>
    public async Task RunAsync(TenantRecord record, Func<int, string?, Task> report, CancellationToken stop)
    {
        var placed = OrderOf(record.Tenant, record.Since, record.Force);
        var id = placed.Id;
        if (!_placed.TryGetValue(id, out var wasForced) || wasForced != record.Force)
            await new RemovalClient(book.Book.Partitions, book.Book.Scheduler, book.Book.Time).PlaceAsync(placed, stop)
                .ConfigureAwait(false);
        _placed[id] = record.Force;
        var store = new RemovalStore(book.Storage.Value!.Coordinator, book.Router.Map);
        var (percent, healthy) = (record.Percent, book.Pauses.GetTimestamp());
        for (var looks = 1; await store.ReadAsync(id, stop).ConfigureAwait(false) is { } order; looks++)
        {
            var progress = await store.ProgressAsync(order, stop).ConfigureAwait(false);
            var error = progress.Select(each => each.Error).FirstOrDefault(each => each is not null);
            percent = Math.Max(percent, (int)progress.Average(PercentOf));
            healthy = error is null ? book.Pauses.GetTimestamp() : healthy;
            await report(percent, book.Pauses.GetElapsedTime(healthy) < s_quiet ? null : error).ConfigureAwait(false);
            await book.PauseAsync(s_pauses.After(looks), stop).ConfigureAwait(false);
        }
        _placed.TryRemove(id, out _);
    }

    private static long PercentOf(RemovalProgress partition) => partition.Step switch
    {
        RemovalStep.Journal => 70 * Math.Min(partition.Next, partition.End) / Math.Max(partition.End, 1),
        RemovalStep.Derived => 70,
        RemovalStep.Purge => 90,
        _ => 100,
    };
}

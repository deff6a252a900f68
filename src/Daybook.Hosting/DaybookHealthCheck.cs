using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Daybook.Hosting;

/// <summary>
/// Whether this node can serve commands: red while a partition is not owned here or makes no progress (J9). Projections and reactions do
/// not count, since they would fail on every node alike, except while a new node builds its read models next to the running release. The
/// data name every partition that is not well, and the process that owns the book where that is known.
/// </summary>
internal sealed class DaybookHealthCheck(IBookHost host) : BookHealthCheck(host)
{
    private static readonly TimeSpan s_stalled = TimeSpan.FromSeconds(10);

    protected override Task<HealthCheckResult> CheckAsync(Book book, CancellationToken cancellationToken) =>
        CheckReadsAsync(Check(book), book, cancellationToken);

    private static async Task<HealthCheckResult> CheckReadsAsync(HealthCheckResult commands, Book book, CancellationToken token) =>
        commands.Status == HealthStatus.Healthy && await ProgressWatch.WhyReadsWaitAsync(book, token).ConfigureAwait(false) is { } building
            ? HealthCheckResult.Unhealthy(building)
            : commands;

    private static HealthCheckResult Check(Book book)
    {
        if (StopOf(book) is { } stopped)
            return stopped;
        var partitions = book.Partitions;
        var sick = partitions.Where(p => p.Error is not null || p.StalledFor > s_stalled).ToDictionary(
            p => $"partition {p.Partition}",
            p => (object)(p.IsOwned ? $"has waited {p.StalledFor.TotalSeconds:F0} s for its ledger" : $"is not owned here: {p.Error}"));
        if (partitions.FirstOrDefault(p => p.OwnedBy is not null) is { OwnedBy: { } owner })
            sick["owner"] = owner;
        if (sick.Count > 0)
            return HealthCheckResult.Unhealthy(
                $"{sick.Count(s => s.Key != "owner")} of {partitions.Count} partitions are not owned here or are not making progress. " +
                $"{Reason(partitions)}", data: sick);
        return ProgressWatch.WhyCallsWait(book) is { } opening
            ? HealthCheckResult.Unhealthy(opening)
            : HealthCheckResult.Healthy("This node serves commands.");
    }

    private static string? Reason(IReadOnlyList<PartitionStatus> partitions) => partitions.FirstOrDefault(p => p.Error is not null)?.Error;
}

/// <summary>Whether the book makes progress (<see cref="ProgressWatch"/>). For alerts: a process that fails this check may still take
/// commands. A standby passes it.</summary>
internal sealed class DaybookProgressCheck(IBookHost host, ProgressWatch watch) : BookHealthCheck(host)
{
    protected override Task<HealthCheckResult> CheckAsync(Book book, CancellationToken cancellationToken)
    {
        if (StopOf(book) is { } stopped)
            return Task.FromResult(stopped);
        var stuck = watch.Look(book.Partitions, book.Projections.Status).Concat(ProgressWatch.Look(book))
            .Concat(ProjectionHealth.NotRunning(book)).ToDictionary();
        return stuck.Count == 0
            ? CheckDataAsync(book, cancellationToken)
            : Task.FromResult(HealthCheckResult.Unhealthy(ProgressWatch.Summary(stuck.Count),
                data: stuck.Concat(FindingsOf(book)).DistinctBy(each => each.Key).ToDictionary()));
    }

    private static Dictionary<string, object> FindingsOf(Book book) =>
        ProgressWatch.FindingsOf(book).Concat(ProjectionHealth.Degraded(book)).ToDictionary();

    /// <summary>Nothing is stuck, so missing copies and findings only degrade the check.</summary>
    private async Task<HealthCheckResult> CheckDataAsync(Book book, CancellationToken cancellationToken)
    {
        await ProgressWatch.LookAtSubscriptionsAsync(book, cancellationToken).ConfigureAwait(false);
        var copies = await watch.CheckCopiesAsync(book, cancellationToken).ConfigureAwait(false);
        if (FindingsOf(book) is not { Count: > 0 } found)
            return new(copies.IsWell ? HealthStatus.Healthy : HealthStatus.Degraded, copies.Description, data: copies.Bookies);
        var problems = string.Join(" ", found.Select(each => $"The {each.Key} {each.Value}"));
        return HealthCheckResult.Degraded(copies.IsWell ? problems : $"{problems} {copies.Description}",
            data: found.Concat(copies.Bookies).ToDictionary());
    }
}

/// <summary>Whether the process runs its book at all, be it as a standby. Red means that only a new start can help.</summary>
internal sealed class DaybookLiveCheck(IBookHost host) : BookHealthCheck(host)
{
    protected override Task<HealthCheckResult> CheckAsync(Book book, CancellationToken cancellationToken) => Task.FromResult(
        IBookHost.Of(book).Node.Stop switch
        {
            { Code: ErrorCode.OtherBook } replaced => HealthCheckResult.Unhealthy(replaced.Message),
            _ when ProgressWatch.WhyRestart(book) is { } hung => HealthCheckResult.Unhealthy(hung),
            { } stop => HealthCheckResult.Healthy($"The book is stopped. {stop.Message}"),
            _ when book.Partitions.All(p => p.Error is null) => HealthCheckResult.Healthy("The book is owned here."),
            _ => HealthCheckResult.Healthy("The book is on standby."),
        });
}

/// <summary>A check that is unhealthy while the book is not open.</summary>
internal abstract class BookHealthCheck(IBookHost host) : IHealthCheck
{
    public Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default)
    {
        try
        {
            return CheckAsync(host.Local!, cancellationToken);
        }
        catch (DaybookException e)
        {
            return Task.FromResult(HealthCheckResult.Unhealthy(e.Message));
        }
    }

    protected static HealthCheckResult? StopOf(Book book) =>
        IBookHost.Of(book).Node.Stop is { } stop ? HealthCheckResult.Unhealthy($"The book is stopped. {stop.Message}") : null;

    protected abstract Task<HealthCheckResult> CheckAsync(Book book, CancellationToken cancellationToken);
}

using Daybook.Core.Model;
using Daybook.Core.Modeling;
using Daybook.Core.Partition;

namespace Daybook.Core.Features;

/// <summary>Checks deletions of aggregates and starts them, from any process of a book.</summary>
/// <param name="client">The book.</param>
/// <param name="scope">The tenant whose plain keys the caller uses; none for stored names.</param>
internal sealed class DeletionClient(BookClient client, TenantScope scope)
{
    /// <summary>So many times the consumers are waited for again, because the aggregates have got new events meanwhile.</summary>
    private const int MostSagaSteps = 16;

    private string OfTenant => scope.IsNone ? "" : $" for tenant '{scope.Tenant}'";

    /// <summary>Places the order, and does not wait for it. It joins one that is running for the same aggregates.</summary>
    public async ValueTask PlaceAsync(DeletionPlan plan, CancellationToken cancellationToken) =>
        await client.Removals.PlaceAsync(plan.ToOrder(), cancellationToken).ConfigureAwait(false);

    /// <summary>Waits for the order, and completes the report of its dry run.</summary>
    public async ValueTask<DeletionReport> WaitAsync(DeletionPlan plan, DeletionReport report, CancellationToken cancellationToken)
    {
        var later = new RemovalFindings();
        await client.Removals.WaitAsync(plan.ToOrder().Id, cancellationToken).ConfigureAwait(false);
        await client.Removals.CheckAgainAsync(plan.ToOrder(), later, cancellationToken).ConfigureAwait(false);
        return report with { Unreachable = [.. report.Unreachable.Union(scope.Local(later.Unreachable()))] };
    }

    /// <summary>Checks what needs no stored data.</summary>
    public DeletionPlan Plan(IEnumerable<StreamId> streams, string? user, bool force)
    {
        string[] names = [.. streams.Select(Stored).Distinct().Order(StringComparer.Ordinal)];
        if (names.Length == 0)
            throw Bad("No aggregate was named. Name the stream of each one, such as 'order/17'.");
        string[] callers = [.. RemovalCaller.Of(client).Select(each => each.Consumer).Distinct()];
        var plan = new DeletionPlan(names, user, client.Time.GetUtcNow())
        {
            Force = force,
            Callers = callers.Length > 0 && client.IsFinalized ? callers : null,
        };
        return plan.ToOrder().Fits() ? plan
            : throw Bad($"The names of these {names.Length} aggregates do not fit into one order of 64 KiB. Delete them in several calls.");
    }

    /// <summary>The dry run. It fails if an aggregate does not exist, or a consumer has work left for one.</summary>
    public async ValueTask<DeletionReport> SurveyAsync(DeletionPlan plan, CancellationToken cancellationToken)
    {
        var found = new Dictionary<TraceKey, long>();
        await AskAllAsync(searches: false).ConfigureAwait(false);
        if (Array.Find(plan.Streams, IsUnknown) is { } unknown)
            throw Bad($"The stream '{scope.Local(new StreamId(unknown))}' has no events{OfTenant}. Names are case-sensitive, a tenant's " +
                "aggregate needs its tenant, and 'daybook streams list' shows the streams.");
        await AskAllAsync(searches: true).ConfigureAwait(false);
        var places = await CheckAsync(plan, cancellationToken).ConfigureAwait(false);
        return new DeletionFindings(found, scope, client.Models.Now).Report(plan.Streams) with
        {
            Removed = places.Removed(), Unreachable = scope.Local(places.Unreachable()),
        };

        bool IsUnknown(string stream) => found[new(TraceKind.Version, stream)] == 0 && !found.ContainsKey(new(TraceKind.Tombstone, stream));

        async Task AskAllAsync(bool searches)
        {
            var responses = await Task.WhenAll(client.Partitions.Map.All.Select(partition =>
                AskAsync(new DeletionSurveyQuery(partition, plan.Streams, searches), cancellationToken))).ConfigureAwait(false);
            foreach (var (key, count) in responses.SelectMany(each => each))
                found[key] = found.GetValueOrDefault(key) + count;
        }
    }

    private static DaybookException Bad(string why) => new(ErrorCode.InvalidArgument, $"{why} Nothing was deleted.");

    /// <summary>The next step of a saga may need the aggregates, so they stay open while its steps add events to them.</summary>
    private async ValueTask<RemovalFindings> CheckAsync(DeletionPlan plan, CancellationToken cancellationToken)
    {
        var versions = await SumOfVersionsAsync(plan, cancellationToken).ConfigureAwait(false);
        for (var steps = 0; ; steps++)
        {
            var found = await client.Removals.CheckAsync(plan.ToOrder(), RemovalCaller.Of(client), cancellationToken).ConfigureAwait(false);
            if (!found.HasConsumers || plan.Force || steps == MostSagaSteps)
                return found;
            var before = versions;
            versions = await SumOfVersionsAsync(plan, cancellationToken).ConfigureAwait(false);
            if (versions == before)
                return found;
        }
    }

    private async ValueTask<long> SumOfVersionsAsync(DeletionPlan plan, CancellationToken cancellationToken)
    {
        var partitions = plan.Streams.Select(stream => client.Partitions.Map.Of(new StreamId(stream))).Distinct();
        var responses = await Task.WhenAll(partitions.Select(partition =>
            AskAsync(new DeletionSurveyQuery(partition, plan.Streams, searches: false), cancellationToken))).ConfigureAwait(false);
        return responses.SelectMany(each => each).Where(each => each.Key.Kind == TraceKind.Version).Sum(each => each.Value);
    }

    private string Stored(StreamId stream)
    {
        RequestCheck.Stream(stream);
        if (stream.Value.StartsWith("daybook.", StringComparison.Ordinal))
            throw Bad($"The stream '{stream}' belongs to Daybook itself. Name an aggregate of the application.");
        if (client.Models.Now.AggregateOf(stream)?.StateType == typeof(UniqueValue))
            throw Bad($"The stream '{stream}' is the claim of a unique value. Name the aggregate that has the value.");
        return (scope.IsNone ? stream : scope.Qualify(stream)).Value;
    }

    private async Task<Dictionary<TraceKey, long>> AskAsync(DeletionSurveyQuery query, CancellationToken cancellationToken) =>
        await client.Partitions.QueryAsync(query, cancellationToken).ConfigureAwait(false);
}

using Daybook.Core.Log;
using Daybook.Core.Partition;
using Daybook.Core.Rpc;
using Daybook.Jobs;

namespace Daybook;

/// <summary>The points at which the check of command ids across partitions attaches to a book that starts.</summary>
internal sealed class IdChecks
{
    private readonly BookPlan _plan;
    private readonly Opening<StoredBook> _storage;
    private ClusterSurvey? _cluster;

    public IdChecks(BookPlan plan, Opening<StoredBook> storage)
    {
        _plan = plan;
        _storage = storage;
        var scope = plan.Options.CommandIdScope;
        if (plan.Map.Count == 1 || (!plan.IsSpread && scope == CommandIdScope.Partition))
            return;
        Directory = new IdDirectory(plan.Map, scope, plan.IsSpread)
        {
            Period = plan.ClaimsIds ? new KnownPeriod(storage, plan.Options.CommandRetention, plan.Scheduler, plan.Time) : null,
        };
    }

    /// <summary>Null if no partition needs the ids of another. In a spread book, other processes may ask even if this one checks none.
    /// </summary>
    public IdDirectory? Directory { get; }

    /// <summary>Lets the directory reach other partitions.</summary>
    public void Connect(PartitionRouter router, RemotePartitions? remote, PartitionServices services)
    {
        if (Directory is not { } directory)
            return;
        var others = directory.IsSpread ? remote : null;
        _cluster = others is null ? null : new ClusterSurvey(directory, others, services.Scheduler);
        var peers = _plan.Seams.IdPeers(new IdPeers(router, others, services));
        directory.SearchAsync = new IdSearch(directory, peers, _cluster, services).RunAsync;
    }

    /// <summary>A journal was taken over, and its owner does not serve yet.</summary>
    public Task ArriveAsync(CancellationToken cancellationToken) =>
        Directory?.Period is { } period ? period.ArriveAsync(cancellationToken)
        : _plan.Map.Count > 1 ? _storage.Value!.EndClaimPeriodAsync(cancellationToken)
        : Task.CompletedTask;

    public void Start(JobSupervisor jobs)
    {
        if (Directory?.Period is { } period && _cluster is { } cluster)
            new ClaimPeriodJob(period, cluster, _storage, _plan.Time, _plan.Logger).Start(jobs);
    }
}

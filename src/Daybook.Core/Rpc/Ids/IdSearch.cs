using Daybook.Core.Log;
using Daybook.Core.Partition;
using Daybook.Scheduling;

namespace Daybook.Core.Rpc;

/// <summary>Finds the command that another partition has recorded under an id: a survey names the partitions that may have it, and
/// those are asked together.</summary>
/// <param name="directory">The ids of this process.</param>
/// <param name="router">Its partitions.</param>
/// <param name="remote">Those of other processes; null for a book with one owner.</param>
/// <param name="services">The scheduler, the clock and the timeout.</param>
internal sealed class IdSearch(IdDirectory directory, PartitionRouter router, RemotePartitions? remote, PartitionServices services)
{
    private static readonly Backoff s_contention = new(TimeSpan.FromMilliseconds(10), TimeSpan.FromSeconds(2));

    private readonly ClusterSurvey? _cluster = remote is null ? null : new(directory, remote, services.Scheduler);

    /// <inheritdoc cref="IdDirectory.SearchAsync"/>
    public async Task<FoundCommand?> RunAsync(IdClearance clearance)
    {
        if (_cluster is not null && clearance.Revocations > 0)
            await LetRivalFinishAsync(clearance.Revocations).ConfigureAwait(false);
        var (query, shard) = (clearance.Query, directory.ShardOf(clearance.Query.Id));
        using (shard.Enter())
            shard.Open(clearance);
        var hits = _cluster is null ? SurveyHere(query) : await _cluster.AskAsync(query).ConfigureAwait(false);
        return hits.Length == 0 ? null : await FindAsync(hits, query).ConfigureAwait(false);
    }

    /// <summary>Two attempts in different processes would otherwise keep revoking each other's clearance.</summary>
    private Task LetRivalFinishAsync(int revocations) => services.Scheduler.DelayAsync(
        s_contention.After(revocations) * services.Scheduler.NewRandom().NextDouble(), services.Scheduler.RunningClock(services.Time));

    /// <summary>The ids of a partition that is not taken over yet are unknown, so it is asked too.</summary>
    private PartitionId[] SurveyHere(IdQuery query)
    {
        var survey = directory.Survey([query], revokes: false);
        var unknown = survey.Covered.Count == router.Map.Count ? [] : router.Map.All.Except(survey.Covered.Append(query.Asker));
        return [.. survey.Hits.Select(hit => hit.Partition).Order().Union(unknown)];
    }

    private ValueTask<FoundCommand?> FindAsync(PartitionId[] partitions, IdQuery query) =>
        services.IdLookups.FirstAsync(partitions, partition => FindAsync(new RecordedCommandRpc(partition, query.Id, query.CausedAt)));

    private async ValueTask<FoundCommand?> FindAsync(RecordedCommandRpc request)
    {
        try
        {
            if (remote is null || router.Owns(request.Partition))
                return await request.FindAsync(router).ConfigureAwait(false);
        }
        catch (DaybookException e) when (e.Code == ErrorCode.NotOwner)
        {
            await router.ArrivedAsync(request.Partition, services.Limits.RequestTimeout).ConfigureAwait(false);
        }
        return remote is null
            ? await request.FindAsync(router).ConfigureAwait(false)
            : await remote.QueryAsync(request, CancellationToken.None).ConfigureAwait(false);
    }
}

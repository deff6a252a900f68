using Daybook.Core.Log;
using Daybook.Core.Partition;
using Daybook.Scheduling;

namespace Daybook.Core.Rpc;

/// <summary>Finds the command that another partition has recorded under an id. The id's home or a survey names the partitions that may
/// have it, and those are asked.</summary>
/// <param name="directory">The ids of this process.</param>
/// <param name="peers">Asks single partitions.</param>
/// <param name="cluster">Surveys the other processes; null for a book with one owner.</param>
/// <param name="services">The scheduler and the clock.</param>
internal sealed class IdSearch(IdDirectory directory, IIdPeers peers, ClusterSurvey? cluster, PartitionServices services)
{
    private static readonly Backoff s_contention = new(TimeSpan.FromMilliseconds(10), TimeSpan.FromSeconds(2));

    /// <inheritdoc cref="IdDirectory.SearchAsync"/>
    public async Task<FoundCommand?> RunAsync(IdClearance clearance)
    {
        if (cluster is not null && clearance.Revocations > 0)
            await LetRivalFinishAsync(clearance.Revocations).ConfigureAwait(false);
        var query = clearance.Query;
        var shard = directory.ShardOf(query.Id);
        using (shard.Enter())
            shard.Open(clearance);
        if (directory.Period is { } period)
        {
            if (await ClaimAsync(clearance).ConfigureAwait(false) is { } found)
                return found;
            if (await period.CoversAsync(clearance.Cause).ConfigureAwait(false))
                return null;
        }
        var hits = cluster is null ? SurveyHere(query) : await cluster.AskAsync(query).ConfigureAwait(false);
        return hits.Length == 0 ? null : await FindAsync(hits, query).ConfigureAwait(false);
    }

    /// <summary>Asks the earlier claimants one by one. The first usually has the outcome, so a retry does not depend on the others.
    /// </summary>
    private async ValueTask<FoundCommand?> ClaimAsync(IdClearance clearance)
    {
        foreach (var claimant in await peers.ClaimAsync(clearance).ConfigureAwait(false))
        {
            if (claimant.Partition != clearance.Query.Asker
                && await peers.RevokeAndFindAsync(claimant, clearance.Query).ConfigureAwait(false) is { } found)
                return found;
        }
        return null;
    }

    /// <summary>Two attempts in different processes would otherwise keep revoking each other's clearance.</summary>
    private Task LetRivalFinishAsync(int revocations) => services.Scheduler.DelayAsync(
        s_contention.After(revocations) * services.Scheduler.NewRandom().NextDouble(), services.Scheduler.RunningClock(services.Time));

    /// <summary>The ids of a partition that is not taken over yet are unknown, so it is asked too.</summary>
    private PartitionId[] SurveyHere(IdQuery query)
    {
        var map = directory.Map;
        var survey = directory.Survey([query], revokes: false);
        var unknown = survey.Covered.Count == map.Count ? [] : map.All.Except(survey.Covered.Append(query.Asker));
        return [.. survey.Hits.Select(hit => hit.Partition).Order().Union(unknown)];
    }

    private ValueTask<FoundCommand?> FindAsync(PartitionId[] partitions, IdQuery query) =>
        services.IdLookups.FirstAsync(partitions, partition => peers.FindAsync(partition, query));
}

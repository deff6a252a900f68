using System.Collections.Concurrent;
using Daybook.Core.Rpc;
using Daybook.Projections;
using Daybook.Scheduling;

namespace Daybook;

/// <summary>Waits for a whole command with at most one request to the lead of a projection. Thread-safe.</summary>
/// <param name="partitions">Reaches the owners.</param>
/// <param name="models">The read models of this process; null in a client without any.</param>
/// <param name="scheduler">Resumes the callers.</param>
/// <param name="time">The clock.</param>
internal sealed class LeadWaits(IPartitionClient partitions, ReadModels? models, Scheduler scheduler, TimeProvider time)
{
    private const int MostDeclined = 1024;

    private static readonly TimeSpan s_askAgain = TimeSpan.FromSeconds(5);

    // When the lead last declined to wait for a whole command, by projection.
    private readonly ConcurrentDictionary<string, long> _declined = new();

    // The leads that owners have named. A client cannot read the book's record of them.
    private readonly ConcurrentDictionary<string, PartitionId> _named = new();

    // Only for projections whose lead has served a wait, so a caller cannot fill it with names.
    private readonly ConcurrentDictionary<string, SharedWaits> _shared = new();

    /// <summary>After the lead has declined, only one wait in a while asks it again. The others do not depend on its partition.</summary>
    /// <returns>False if the caller must wait for each partition.</returns>
    public async ValueTask<bool> TryAsync(ProjectionId projection, Position outcome, CancellationToken token)
    {
        var name = projection.Name;
        var hasDeclined = _declined.TryGetValue(name, out var last);
        if (hasDeclined && (time.GetElapsedTime(last) < s_askAgain || !_declined.TryUpdate(name, time.GetTimestamp(), last)))
            return false;
        try
        {
            if (await AskAsync(new BuildCall(projection, BuildCall.Current, RunnerCommand.Wait, outcome), token).ConfigureAwait(false))
            {
                if (hasDeclined)
                    _declined.TryRemove(name, out _);
                return true;
            }
        }
        catch (DaybookException e) when (!e.IsTransient)
        {
            // The wait for each partition reports the error.
        }
        if (_declined.Count < MostDeclined) // the names come from callers
            _declined[name] = time.GetTimestamp();
        return false;
    }

    /// <summary>If the partition declines, and may not be the lead, the owner of the command's partition is asked which one is.</summary>
    private async ValueTask<bool> AskAsync(BuildCall call, CancellationToken token)
    {
        var name = call.Projection.Name;
        var stored = models?.Plan.Site.Leads?.Find(name) is { IsStored: true } lead ? lead : null;
        var asked = stored?.Partition ?? _named.GetValueOrDefault(name, OrderedSource.First);
        if (await AskAtAsync(asked, call, token).ConfigureAwait(false))
            return true;
        if (stored is not null)
            return false;
        var named = await partitions.QueryAsync(new LeadRpc(call.Position.Partition, name), token).ConfigureAwait(false);
        if (named == asked || named == OrderedSource.First)
            return false;
        _named[name] = named;
        return await AskAtAsync(named, call, token).ConfigureAwait(false);
    }

    private async ValueTask<bool> AskAtAsync(PartitionId lead, BuildCall call, CancellationToken token)
    {
        var projection = call.Projection;
        var shared = _shared.TryGetValue(projection.Name, out var known) && known.IsFor(projection, lead) ? known : null;
        if (shared is not null && await shared.TryWaitAsync(call.Position, token).ConfigureAwait(false))
            return true;
        if (await partitions.QueryAsync(new OrderedBuildRpc(lead, call), token).ConfigureAwait(false) is null)
            return false;
        if (shared is null)
            _shared[projection.Name] = NewShared(projection, lead);
        return true;
    }

    private SharedWaits NewShared(ProjectionId projection, PartitionId lead) => new(
        projection, lead, (outcomes, token) => partitions.QueryAsync(new SharedWaitRpc(lead, projection, outcomes), token), scheduler,
        scheduler.RunningClock(time));
}

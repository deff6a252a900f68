using Daybook.Core.Log;
using Daybook.Scheduling;

namespace Daybook.Core.Rpc;

/// <summary>
/// Gets the bounds of other processes' partitions with one request to each process, for all readers that need them at the same time.
/// Safe for many threads.
/// </summary>
internal sealed class OwnerBounds(RemotePartitions owners, Scheduler scheduler)
{
    private readonly Lock _lock = new();

    /// <summary>The latest request to each group of partitions. Guarded by <see cref="_lock"/>.</summary>
    private readonly Dictionary<int, Round> _latest = [];

    /// <summary>Gets what a <see cref="BoundRpc"/> would, and fails only as a request to that partition does.</summary>
    public async ValueTask<SequenceBound> OfAsync(PartitionId partition, SequenceNumber wanted, CancellationToken cancellationToken)
    {
        while (true)
        {
            var round = Join(partition, wanted, out var isNew);
            if (isNew)
                return await AskAsync(partition, round, cancellationToken).ConfigureAwait(false);

            // A task that several callers await directly would continue elsewhere than on the scheduler.
            await Task.WhenAny(round.Bounds.Task).WaitAsync(cancellationToken).ConfigureAwait(false);
            if (await round.Bounds.Task.ConfigureAwait(false) is not { } bounds)
                break;
            if (!bounds.TryGetValue(partition, out var bound))
                owners.Groups.Leave(partition, round.Group);
            else if (bound.Through >= wanted)
                return bound;
            else
                break; // it has an earlier entry in flight
        }
        return await owners.QueryAsync(new BoundRpc(partition, wanted), cancellationToken).ConfigureAwait(false);
    }

    private Round Join(PartitionId partition, SequenceNumber wanted, out bool isNew)
    {
        var group = owners.Groups.Of(partition);
        lock (_lock)
        {
            isNew = _latest.GetValueOrDefault(group) is not { Bounds.IsSettled: false } running || running.Wanted < wanted;
            if (isNew)
                _latest[group] = new Round(group, wanted, new(scheduler));
            return _latest[group];
        }
    }

    private async ValueTask<SequenceBound> AskAsync(PartitionId partition, Round round, CancellationToken cancellationToken)
    {
        Dictionary<PartitionId, SequenceBound>? bounds = null;
        try
        {
            bounds = await owners.QueryAsync(new OwnerBoundsRpc(partition, round.Wanted), cancellationToken).ConfigureAwait(false);
            owners.Groups.Learn(bounds.Keys);
            return bounds[partition];
        }
        catch (DaybookException)
        {
            owners.Groups.Isolate(partition); // so that it delays the others only once
            throw;
        }
        finally
        {
            round.Bounds.TrySetResult(bounds);
        }
    }

    /// <summary>One request. Its bounds are null if it has failed.</summary>
    private sealed record Round(int Group, SequenceNumber Wanted, Promise<Dictionary<PartitionId, SequenceBound>?> Bounds);
}

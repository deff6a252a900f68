using System.Collections.Concurrent;
using Daybook.Coordination;
using Daybook.Scheduling;

namespace Daybook.Core.Log;

/// <summary>
/// Reads and writes one <see cref="SharedCeiling"/> by compare-and-set. Callers that wait at the same time share a write. Any process may
/// write the record. Safe for many threads.
/// </summary>
internal sealed class CeilingRecord(string key, Scheduler scheduler)
{
    private readonly AsyncLock _writing = new(scheduler);

    /// <summary>The epochs that this process has written to manifests which named the record.</summary>
    private readonly ConcurrentDictionary<PartitionId, Epoch> _successors = new();

    /// <summary>A value that the record has had. It may be outdated.</summary>
    private volatile SharedCeiling _stored = SharedCeiling.None;

    /// <summary>The version of <see cref="_stored"/>; null if the record did not exist. Guarded by <see cref="_writing"/>.</summary>
    private long? _version;

    /// <summary>How far an owner may promise. Its successor has yet to write the record, and will then find at least this number.</summary>
    /// <returns>The default value if it has a successor.</returns>
    public SequenceNumber LimitOf(PartitionId partition, Epoch epoch)
    {
        var stored = _stored;
        return stored.SuccessorOf(partition) > epoch ? default : stored.Number;
    }

    /// <summary>Stores a new ceiling, unless the present one covers a number.</summary>
    /// <param name="coordinator">Where the record is.</param>
    /// <param name="wanted">The number.</param>
    /// <param name="next">Returns the ceiling to store, which is at least that number.</param>
    public async ValueTask RaiseAsync(ICoordinator coordinator, SequenceNumber wanted, Func<SequenceNumber> next)
    {
        using var turn = await _writing.EnterAsync().ConfigureAwait(false);
        while (_stored.Number < wanted)
        {
            if (!await TryWriteAsync(coordinator, _stored.RaisedTo(next()), default).ConfigureAwait(false))
                await ReadAsync(coordinator, default).ConfigureAwait(false);
        }
    }

    /// <summary>Ends the promises of a partition's earlier owners. Call it only once the manifest has the new epoch.</summary>
    /// <returns>A number that covers all that they have promised, or can still promise.</returns>
    public async ValueTask<SequenceNumber> SucceedAsync(
        ICoordinator coordinator, PartitionId partition, Epoch epoch, CancellationToken cancellationToken)
    {
        _successors.AddOrUpdate(partition, epoch, (_, earlier) => earlier > epoch ? earlier : epoch);
        using var turn = await _writing.EnterAsync(cancellationToken).ConfigureAwait(false);
        while (_stored.SuccessorOf(partition) < epoch)
        {
            await ReadAsync(coordinator, cancellationToken).ConfigureAwait(false);
            await TryWriteAsync(coordinator, _stored.With(_successors), cancellationToken).ConfigureAwait(false);
        }
        return _stored.Number;
    }

    private async ValueTask ReadAsync(ICoordinator coordinator, CancellationToken cancellationToken)
    {
        var read = await coordinator.ReadAsync(key, cancellationToken).ConfigureAwait(false);
        _stored = read is null ? SharedCeiling.None : SharedCeiling.Parse(key, read.Value.Span);
        _version = read?.Version;
    }

    /// <returns>False if another process has changed the record.</returns>
    private async ValueTask<bool> TryWriteAsync(ICoordinator coordinator, SharedCeiling changed, CancellationToken cancellationToken)
    {
        if (await coordinator.TryWriteAsync(key, changed.ToBytes(), _version, cancellationToken).ConfigureAwait(false) is not { } version)
            return false;
        _version = version;
        _stored = changed;
        return true;
    }
}

/// <summary>The <see cref="CeilingRecord"/>s that a process has used, by their numbers. Safe for many threads.</summary>
internal sealed class CeilingRecords(Scheduler scheduler)
{
    private readonly ConcurrentDictionary<int, CeilingRecord> _records = new();

    public CeilingRecord this[int number] =>
        _records.GetOrAdd(number, static (key, scheduler) => new(BookKeys.Ceiling(key), scheduler), scheduler);
}

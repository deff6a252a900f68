using Daybook.Core.Log;
using Daybook.Core.Partition;

namespace Daybook.Projections;

/// <summary>
/// Takes the memory for the batches of one reader of one feed. A reader that is behind waits for a batch of a useful size. One that needs
/// little never waits, so a catch-up does not delay consumers that are up to date.
/// </summary>
/// <param name="holder">Whose batches they are.</param>
/// <param name="feed">What it reads.</param>
/// <param name="parts">A batch takes at most one of this many parts of the working share.</param>
internal sealed class BatchMemory(MemoryHolder holder, IEventFeed feed, int parts)
{
    private const long UsefulBytes = 1 << 20;
    private const long LargestBytes = 128 << 20;

    private long _bytesPerRecord = 4096; // as in the last batch

    public long MostBytes { get; } = Math.Clamp(holder.Share.Size / parts, ReadLimit.LeastBytes, LargestBytes);

    /// <summary>Whether the last read filled its grant before the end of the feed.</summary>
    public bool WasCut { get; private set; }

    /// <summary>Lets a reader of a book wait without a grant. Any other feed waits in its read, and is counted afterwards.</summary>
    public ValueTask WaitForRecordAsync(JournalOffset from, CancellationToken cancellationToken) =>
        feed.Head <= from && (feed as PartitionFeed ?? (feed as KeptFeed)?.Owned) is { } owned
            ? owned.WaitForRecordAsync(from, cancellationToken)
            : default;

    /// <summary>Waits for a record and then for memory, unless the lease has some already.</summary>
    public async ValueTask<ReadLimit> ReserveAsync(BatchLease lease, JournalOffset from, int records, CancellationToken cancellationToken)
    {
        if (lease.Grant is { } reserved)
            return new(records, reserved.Bytes);
        await WaitForRecordAsync(from, cancellationToken).ConfigureAwait(false);
        var (least, wanted) = SizeOf(from, records);
        return new(records, lease.Hold(await TakeAsync(least, wanted, cancellationToken).ConfigureAwait(false)).Bytes);
    }

    /// <summary>Reserves without waiting. <paramref name="isShort"/> takes only what every reader gets.</summary>
    public ReadLimit Reserve(BatchLease lease, JournalOffset from, int records, bool isShort)
    {
        var (least, wanted) = SizeOf(from, records);
        return new(records, lease.Hold(isShort ? holder.Take(ReadLimit.LeastBytes, 0) : holder.Take(least, wanted)).Bytes);
    }

    /// <returns>Null if there is no memory to spare for reading ahead.</returns>
    public BatchLease? TryReserve(JournalOffset from, int records)
    {
        var (least, wanted) = SizeOf(from, records);
        if (holder.TryTake(Math.Max(least, wanted / 2), wanted) is not { } grant)
            return null;
        var lease = new BatchLease();
        lease.Hold(grant);
        return lease;
    }

    /// <summary>Replaces the reservation with the size of what was read.</summary>
    public FeedBatch Count(BatchLease lease, FeedBatch batch)
    {
        var bytes = EventWeight.Of(batch);
        _bytesPerRecord = Math.Max(1, bytes / Math.Max(1, Math.Min(batch.Next.Value - batch.First.Value, batch.Events.Count)));
        var grant = lease.Grant!;
        WasCut = grant.Bytes > 0 && bytes >= grant.Bytes && batch.Next < feed.Head;
        grant.Resize(bytes);
        return batch;
    }

    /// <summary>Waits for the memory that this reader adds to a batch from the shared tail.</summary>
    public async ValueTask CountSharedAsync(BatchLease lease, DecodedBatch batch, CancellationToken cancellationToken)
    {
        var bytes = EventWeight.OfShared(batch.Events);
        var grant = lease.Grant ?? lease.Hold(await TakeAsync(bytes, bytes, cancellationToken).ConfigureAwait(false));
        if (grant.Bytes != bytes)
            grant.Resize(bytes);
    }

    private ValueTask<MemoryGrant> TakeAsync(long least, long wanted, CancellationToken cancellationToken) => least <= ReadLimit.LeastBytes
        ? new(holder.Take(least, wanted))
        : holder.TakeAsync(least, wanted, ReadLimit.LeastBytes, cancellationToken);

    private (long Least, long Wanted) SizeOf(JournalOffset from, int records)
    {
        var expected = Math.Min(records, feed.Head.Value - from.Value) * _bytesPerRecord;
        var useful = Math.Clamp(MostBytes / 2, ReadLimit.LeastBytes, UsefulBytes);
        return expected <= 0 ? (0L, 0L)
            : (Math.Clamp(expected, ReadLimit.LeastBytes, useful), Math.Clamp(2 * expected, MostBytes / 4, MostBytes));
    }
}

using Daybook.Core.Log;

namespace Daybook.Core.Consumers;

/// <summary>
/// The memory of one merge. All merges of a process read ahead within a quarter of the working share. Without a grant, a merge reads only
/// a small batch of each journal that it cannot continue without, so it never waits for memory. One caller at a time.
/// </summary>
internal sealed class ReadAhead(MemoryAccount memory, int partitions) : IDisposable
{
    /// <summary>About the most records that one batch of every partition has together.</summary>
    private const int RecordsAhead = 32_768;

    private readonly MemoryGrant _grant = memory.Holder("transaction-readers").Take(0, 0);
    private readonly long _usualBytes = Math.Clamp(memory.WorkingBytes / 32 / partitions, ReadLimit.LeastBytes, FeedCursor.MaxStepBytes);
    private readonly long _shortBytes = Math.Clamp((1 << 20) / partitions, 16 << 10, ReadLimit.LeastBytes);
    private readonly long[] _reserved = new long[partitions]; // for the reads in flight
    private long _bytesPerRecord = long.MaxValue; // as in the last batch; until there is one, a record may have any size

    public int MaxRecords { get; } = Math.Clamp(RecordsAhead / partitions, 16, 512);

    /// <summary>Reserves a lane's next batch. A read at the end of a journal may wait for long, so it is counted afterwards.</summary>
    /// <returns>Null if the lane must first use up what it has.</returns>
    public ReadLimit? Reserve(MergeLane lane)
    {
        var bytes = lane.HasUnread ? _usualBytes : 0;
        if (_grant.Holder.Bytes + _usualBytes <= memory.WorkingBytes / 4 && (bytes == 0 || _grant.TryResize(_grant.Bytes + bytes)))
        {
            _reserved[lane.Partition.Value] = bytes;
            return new ReadLimit(MaxRecords, null);
        }
        if (lane.Head is not null)
            return null;
        // Only the number of records reaches an owner in another process. A local read ends with the record that passes its bytes.
        var records = (int)Math.Clamp(_shortBytes / _bytesPerRecord, 1, MaxRecords);
        return new ReadLimit(records, Math.Max(1, _shortBytes - _bytesPerRecord));
    }

    /// <summary>Adds a batch to its lane, and ends its reservation.</summary>
    public void Deliver(MergeLane lane, StepBatch batch)
    {
        var before = lane.Bytes;
        lane.Add(batch);
        _reserved[lane.Partition.Value] = 0;
        _bytesPerRecord = Math.Max(1, (lane.Bytes - before) / Math.Max(1, batch.Steps.Count));
    }

    /// <summary>Returns the memory of the batches that the merge has used up.</summary>
    public void Count(TransactionMerge merge) => _grant.Resize(merge.Lanes.Sum(static lane => lane.Bytes) + _reserved.Sum());

    public void Dispose() => _grant.Dispose();
}

using Daybook.Projections;

namespace Daybook.Core.Log;

/// <summary>
/// The memory of the readers that the application drives. It decides when their batches end, so nobody may wait for those. Instead, all
/// batches keep to half of the working share by shrinking, and a read waits only for the buffers of other reads. Safe for many threads.
/// </summary>
internal sealed class ReaderMemory(MemoryAccount account)
{
    private const long LeastBatchBytes = 16 << 10;

    /// <summary>What the open feed of one partition takes, without events.</summary>
    private const long FeedBytes = 8 << 10;

    private readonly long _bufferBytes = Math.Min(2 << 20, account.WorkingBytes / 8);
    private readonly MemoryHolder _batches = account.Holder("readers");
    private readonly MemoryHolder _buffers = account.Holder("reader-buffers");
    private readonly MemoryHolder _streams = account.Holder("event-streams");

    private long Free => (account.WorkingBytes / 2) - _batches.Bytes;

    /// <summary>Takes the memory for a reader that can be turned away. The first one never is.</summary>
    /// <returns>Null if there is none.</returns>
    public MemoryGrant? TryAdmit(int partitions) =>
        _streams.Bytes == 0 || (Free > 0 && _streams.Bytes < account.WorkingBytes / 2)
            ? _streams.Take(partitions * FeedBytes, 0)
            : null;

    /// <summary>Waits for the memory that the store needs during one read.</summary>
    public ValueTask<MemoryGrant> TakeBufferAsync(CancellationToken cancellationToken) =>
        _buffers.TakeAsync(_bufferBytes, _bufferBytes, cancellationToken);

    public ReadLimit Fit(ReadLimit limit) =>
        limit with { Bytes = Math.Min(limit.Bytes ?? long.MaxValue, Math.Max(LeastBatchBytes, Free / 64)) };

    /// <summary>Reads with a cursor. What that keeps for its next read counts as a part of the batch, or is dropped.</summary>
    public async ValueTask<FeedBatch?> ReadAsync(FeedCursor cursor, ReadLimit limit, RangeFilter? filter, CancellationToken token)
    {
        using var buffer = await TakeBufferAsync(token).ConfigureAwait(false);
        var batch = await cursor.ReadAsync(new(long.MaxValue), Fit(limit), withCopies: false, filter, token).ConfigureAwait(false);
        if (cursor.Bytes > (batch is null ? FeedBytes : Math.Max(0, Free / 16)))
            await cursor.DropBuffersAsync().ConfigureAwait(false);
        return batch is null ? null : batch with { StoredBytes = batch.StoredBytes + cursor.Bytes };
    }
}

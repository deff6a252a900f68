using Daybook.Core.Partition;
using Daybook.Scheduling;

namespace Daybook.Projections;

/// <summary>
/// The newest part of a partition's feed, read and decoded once for everyone who is near it. It follows the reader that is furthest ahead.
/// It is bounded: who falls behind reads the feed alone, and meets the tail again on catching up.
/// With fewer than two readers it holds nothing. Safe for many threads.
/// </summary>
/// <param name="feed">The feed.</param>
/// <param name="decoder">Reads the bodies.</param>
/// <param name="options">How much is read at a time.</param>
/// <param name="scheduler">Runs what readers do next.</param>
/// <param name="account">Counts its events. It never waits for memory, since a reader that hangs may keep some of them.</param>
internal sealed class SharedTail(
    IEventFeed feed, IEventDecoder decoder, ProjectionOptions options, Scheduler scheduler, MemoryAccount account) : IAsyncDisposable
{
    private const int MostEvents = 65_536;
    private const int KeptCapacity = 2048;
    private const string HolderName = "shared-batches";

    private readonly MemoryHolder _holder = account.Holder(HolderName);
    private readonly BatchMemory _memory = new(account.Holder(HolderName), feed, parts: 32);
    private readonly TailChunks _chunks = new();
    private readonly Lock _lock = new();
    private readonly Signal _read = new(scheduler);
    private readonly CancellationTokenSource _stop = new();
    private readonly List<TailReader> _readers = [];
    private readonly List<ProjectedEvent> _events = [];
    private JournalOffset _start;
    private JournalOffset _end;
    private bool _isDisposed;
    private bool _isReading;
    private long _reads;

    /// <inheritdoc cref="BatchMemory.WasCut"/>
    public bool WasCut => _memory.WasCut;

    /// <summary>The tails of all partitions together keep to half of the working share.</summary>
    private bool IsShort => _holder.Bytes > _holder.Share.Size / 2;

    /// <summary>Adds a reader; it leaves when it is disposed.</summary>
    public TailReader Join()
    {
        var reader = new TailReader(this);
        lock (_lock)
            _readers.Add(reader);
        return reader;
    }

    public async ValueTask DisposeAsync()
    {
        lock (_lock)
        {
            _isDisposed = true;
            Release();
        }
        await scheduler.CancelAsync(_stop).ConfigureAwait(false);
        _stop.Dispose();
    }

    /// <summary>The next events, if they are here or are the next to come; null when the reader must read the feed alone.</summary>
    internal async ValueTask<DecodedBatch?> ReadAsync(TailReader reader, JournalOffset from, int maxEvents, BatchLease lease,
        CancellationToken cancellationToken)
    {
        var head = feed.Head;
        var hasWaited = false; // for a read that began at its offset
        while (true)
        {
            long reads;
            lock (_lock)
            {
                reads = _reads;
                reader.Next = from;
                if (_readers.Count < 2 || (!_isReading && hasWaited && from >= _end))
                    return null; // nobody to share with, or the read has failed
                if (from >= _start && from < _end)
                    return Take(reader, maxEvents, head, lease);
                // A reader that is just ahead waits for the read in flight. Reading alone is quicker, so it would stay ahead for good.
                if (from < _end || (_isReading && from > _end.Plus(options.BatchRecords)))
                    return null;
                if (_isReading)
                    Release();
                else
                    Begin(from);
                hasWaited = from == _end;
            }
            await _read.WaitForAsync(() => Interlocked.Read(ref _reads) != reads, cancellationToken).ConfigureAwait(false);
        }
    }

    internal void Leave(TailReader reader)
    {
        lock (_lock)
        {
            _readers.Remove(reader);
            Release();
        }
    }

    private DecodedBatch Take(TailReader reader, int maxEvents, JournalOffset head, BatchLease lease)
    {
        var first = CountBefore(reader.Next);
        var last = Math.Min(_events.Count, first + maxEvents);
        while (last < _events.Count && last > first && _events[last].Recorded.Position.Offset == _events[last - 1].Recorded.Position.Offset)
            last++; // records are never split
        var next = last == _events.Count ? _end : _events[last].Recorded.Position.Offset;
        _chunks.Lend(reader.Next, next, lease);
        reader.Next = next;
        return new DecodedBatch(next, head, _events.GetRange(first, last - first));
    }

    [Unsupervised("Runners wait for the read, and repeat it themselves if it fails.")]
    private void Begin(JournalOffset from)
    {
        if (from > _end)
        {
            _events.Clear();
            (_start, _end) = (from, from);
        }
        Release();
        _isReading = true;
        _ = ExtendAsync(from);
    }

    private async Task ExtendAsync(JournalOffset from)
    {
        await scheduler.YieldAsync().ConfigureAwait(false);
        DecodedBatch? decoded = null;
        var lease = new BatchLease();
        try
        {
            var head = feed.Head;
            var batch = await ReadFeedAsync(from, options.RecordsOf(head.Value - from.Value), lease).ConfigureAwait(false);
            if (!batch.LacksEvents) // each reader must find that out for itself
            {
                await decoder.PrepareAsync(batch.Events, _stop.Token).ConfigureAwait(false);
                decoded = BatchDecoder.Decode(batch, head, "", decoder, static _ => false, static _ => false);
            }
        }
        catch (Exception)
        {
            // Each reader goes on alone, and meets the same failure.
        }
        lock (_lock)
        {
            if (decoded is not null && !_isDisposed && _readers.Count > 1)
                Add(decoded, lease);
            else
                lease.Dispose();
            _isReading = false;
            _reads++;
        }
        _read.Raise();
    }

    private async ValueTask<FeedBatch> ReadFeedAsync(JournalOffset from, int records, BatchLease lease)
    {
        await _memory.WaitForRecordAsync(from, _stop.Token).ConfigureAwait(false);
        var limit = _memory.Reserve(lease, from, records, IsShort);
        return _memory.Count(lease, feed is PartitionFeed owned
            ? await owned.ReadFilteredAsync(from, limit, null, _stop.Token).ConfigureAwait(false)
            : await feed.ReadAsync(from, records, _stop.Token).ConfigureAwait(false));
    }

    /// <summary>Adds what lies before the first event that cannot be decoded.</summary>
    private void Add(DecodedBatch decoded, BatchLease lease)
    {
        var end = decoded.Poison?.Recorded.Position.Offset ?? decoded.Next;
        _events.AddRange(BatchDecoder.Before(decoded.Events, end));
        _chunks.Add(_end, end, lease);
        _end = end;
    }

    /// <summary>Drops what every reader in the tail has read, and what is too much.</summary>
    private void Release()
    {
        var needed = _end;
        foreach (var reader in _readers)
        {
            if (reader.Next >= _start && reader.Next < needed)
                needed = reader.Next;
        }
        DropBefore(needed);
        if (_isDisposed || _readers.Count < 2 || _events.Count > MostEvents || _chunks.Bytes > 2 * _memory.MostBytes || IsShort)
            DropBefore(_end);
        if (_events.Count == 0 && _events.Capacity > KeptCapacity)
            _events.Capacity = 0;
    }

    private void DropBefore(JournalOffset offset)
    {
        _events.RemoveRange(0, CountBefore(offset));
        _chunks.DropBefore(offset);
        _start = offset;
    }

    private int CountBefore(JournalOffset offset) => BatchDecoder.CountBefore(_events, offset);
}

/// <summary>A reader of a <see cref="SharedTail"/>.</summary>
internal sealed class TailReader(SharedTail tail) : IDisposable
{
    /// <summary>The offset that it needs next; beyond all until it has asked.</summary>
    internal JournalOffset Next { get; set; } = new(long.MaxValue);

    /// <inheritdoc cref="BatchMemory.WasCut"/>
    public bool WasCut => tail.WasCut;

    /// <inheritdoc cref="SharedTail.ReadAsync"/>
    public ValueTask<DecodedBatch?> ReadAsync(JournalOffset from, int maxEvents, BatchLease lease, CancellationToken cancellationToken) =>
        tail.ReadAsync(this, from, maxEvents, lease, cancellationToken);

    public void Dispose() => tail.Leave(this);
}

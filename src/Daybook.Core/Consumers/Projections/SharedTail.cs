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
internal sealed class SharedTail(IEventFeed feed, IEventDecoder decoder, ProjectionOptions options, Scheduler scheduler) : IAsyncDisposable
{
    private const int MostEvents = 65_536;
    private const long MostBytes = 16 << 20;

    private readonly Lock _lock = new();
    private readonly Signal _read = new(scheduler);
    private readonly CancellationTokenSource _stop = new();
    private readonly List<TailReader> _readers = [];
    private readonly List<ProjectedEvent> _events = [];
    private JournalOffset _start;
    private JournalOffset _end;
    private long _bytes;
    private bool _isReading;
    private long _reads;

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
        await scheduler.CancelAsync(_stop).ConfigureAwait(false);
        _stop.Dispose();
    }

    /// <summary>The next events, if they are here or are the next to come; null when the reader must read the feed alone.</summary>
    internal async ValueTask<DecodedBatch?> ReadAsync(TailReader reader, JournalOffset from, int maxEvents,
        CancellationToken cancellationToken)
    {
        var head = feed.Head;
        for (var hasWaited = false; ; hasWaited = true)
        {
            long reads;
            lock (_lock)
            {
                reads = _reads;
                reader.Next = from;
                if (_readers.Count < 2 || (!_isReading && hasWaited && from >= _end))
                    return null; // nobody to share with, or the read has failed
                if (from >= _start && from < _end)
                    return Take(from, maxEvents, head);
                if (from < _end || (_isReading && from > _end))
                    return null;
                if (_isReading)
                    Release();
                else
                    Begin(from);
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

    private DecodedBatch Take(JournalOffset from, int maxEvents, JournalOffset head)
    {
        var first = CountBefore(from);
        var last = Math.Min(_events.Count, first + maxEvents);
        while (last < _events.Count && last > first && _events[last].Recorded.Position.Offset == _events[last - 1].Recorded.Position.Offset)
            last++; // records are never split
        var next = last == _events.Count ? _end : _events[last].Recorded.Position.Offset;
        return new DecodedBatch(next, head, _events.GetRange(first, last - first));
    }

    [Unsupervised("Runners wait for the read, and repeat it themselves if it fails.")]
    private void Begin(JournalOffset from)
    {
        if (from > _end)
        {
            _events.Clear();
            (_start, _end, _bytes) = (from, from, 0);
        }
        Release();
        _isReading = true;
        _ = ExtendAsync(from);
    }

    private async Task ExtendAsync(JournalOffset from)
    {
        await scheduler.YieldAsync().ConfigureAwait(false);
        DecodedBatch? decoded = null;
        try
        {
            var head = feed.Head;
            var batch = await feed.ReadAsync(from, options.RecordsOf(head.Value - from.Value), _stop.Token).ConfigureAwait(false);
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
            if (decoded is not null)
                Add(decoded);
            _isReading = false;
            _reads++;
        }
        _read.Raise();
    }

    /// <summary>Adds what lies before the first event that cannot be decoded.</summary>
    private void Add(DecodedBatch decoded)
    {
        var end = decoded.Poison?.Recorded.Position.Offset ?? decoded.Next;
        foreach (var projected in BatchDecoder.Before(decoded.Events, end))
        {
            _events.Add(projected);
            _bytes += projected.Recorded.Data.Length;
        }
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
        var dropped = CountBefore(needed);
        var left = _bytes;
        for (var i = 0; i < dropped; i++)
            left -= _events[i].Recorded.Data.Length;
        if (_events.Count - dropped > MostEvents || left > MostBytes)
            (dropped, left, needed) = (_events.Count, 0, _end);
        _events.RemoveRange(0, dropped);
        (_bytes, _start) = (left, needed);
    }

    private int CountBefore(JournalOffset offset)
    {
        var (low, high) = (0, _events.Count);
        while (low < high)
        {
            var middle = (low + high) / 2;
            if (_events[middle].Recorded.Position.Offset < offset)
                low = middle + 1;
            else
                high = middle;
        }
        return low;
    }
}

/// <summary>A reader of a <see cref="SharedTail"/>.</summary>
internal sealed class TailReader(SharedTail tail) : IDisposable
{
    /// <summary>The offset that it asked for last; none yet is beyond all.</summary>
    internal JournalOffset Next { get; set; } = new(long.MaxValue);

    /// <inheritdoc cref="SharedTail.ReadAsync"/>
    public ValueTask<DecodedBatch?> ReadAsync(JournalOffset from, int maxEvents, CancellationToken cancellationToken) =>
        tail.ReadAsync(this, from, maxEvents, cancellationToken);

    public void Dispose() => tail.Leave(this);
}

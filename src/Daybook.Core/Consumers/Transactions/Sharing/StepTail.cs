using Daybook.Core.Log;
using Daybook.Scheduling;

namespace Daybook.Core.Consumers;

/// <summary>
/// The newest records of one journal, kept until the readers near its end have taken them. It does no I/O, and it is bounded: a reader that
/// falls behind reads alone, and meets the tail again when it has caught up. Safe for many threads.
/// </summary>
/// <param name="partition">The journal.</param>
/// <param name="memory">Counts the records. It never waits for memory.</param>
/// <param name="scheduler">Runs what readers do next.</param>
internal sealed class StepTail(PartitionId partition, MemoryHolder memory, Scheduler scheduler)
{
    /// <summary>A reader that is more records away reads alone, which lets it skip by its filter.</summary>
    private const int Near = 4096;

    private const long MostBytes = FeedCursor.MaxStepBytes;

    private readonly Lock _lock = new();
    private readonly Signal _changed = new(scheduler);
    private readonly MemoryGrant _grant = memory.Take(0, 0);

    /// <summary>Consecutive, and the last one ends at <see cref="_end"/>.</summary>
    private readonly Queue<Chunk> _chunks = [];

    /// <summary>The next record of each reader that is near. Without readers there are no chunks, and nothing is fetched.</summary>
    private readonly Dictionary<long, JournalOffset> _readers = [];

    /// <summary>Where the next fetch begins. It never falls, so a fetch in flight cannot be waiting beyond it.</summary>
    private JournalOffset _end;

    private JournalOffset _head;
    private long _bytes;
    private long _version;
    private int _failures;

    public PartitionId Partition => partition;

    /// <summary>All records before this offset are known to exist.</summary>
    public JournalOffset Head
    {
        get
        {
            lock (_lock)
                return _head;
        }
    }

    /// <summary>How many fetches in a row have failed.</summary>
    public int Failures => Volatile.Read(ref _failures);

    /// <summary>The first record to fetch; null if no reader is near, or if they have enough to read.</summary>
    public JournalOffset? Wanted
    {
        get
        {
            lock (_lock)
                return _readers.Count > 0 && (!IsFull || _readers.Values.Any(next => next >= _end)) ? _end : null;
        }
    }

    private JournalOffset Start => _chunks.TryPeek(out var first) ? first.From : _end;

    /// <summary>The tails of all journals together keep to an eighth of the working share.</summary>
    private bool IsShort => memory.Bytes > memory.Share.Size / 8;

    private bool IsFull => _bytes > MostBytes || IsShort;

    /// <summary>Decides how a reader gets its next batch.</summary>
    /// <param name="reader">Its number.</param>
    /// <param name="from">Its next record.</param>
    /// <param name="size">The most that it takes.</param>
    /// <param name="isFiltered">Whether it can skip records when it reads alone.</param>
    public TailTurn Ask(long reader, JournalOffset from, ReadLimit size, bool isFiltered)
    {
        lock (_lock)
        {
            var isNear = _readers.Count > 0 && from.Value >= Start.Value - Near && from.Value <= _end.Value + Near;
            var prefersOwnRead = (IsShort && from >= _end) || (isFiltered && _head.Value - from.Value > Near);
            if (from < _head && (!isNear || prefersOwnRead))
            {
                Forget(reader);
                return TailTurn.Alone;
            }
            if (!isNear)
                Restart(from);
            var batch = Take(reader, from, size);
            _readers[reader] = batch?.Next ?? from;
            Trim();
            var mustReadAlone = from < _end || (_failures > 0 && from < _head);
            return new TailTurn(batch, batch is not null || mustReadAlone ? null : _version);
        }
    }

    /// <summary>Waits until a fetch has ended, or the tail has moved.</summary>
    public ValueTask WaitAsync(long version, CancellationToken cancellationToken) =>
        _changed.WaitForAsync(() => Interlocked.Read(ref _version) != version, cancellationToken);

    /// <summary>Takes the result of a fetch. One that the tail has passed meanwhile is dropped.</summary>
    /// <param name="from">Where it began.</param>
    /// <param name="batch">Its records, which may be none.</param>
    /// <param name="head">The end of the journal.</param>
    /// <param name="lastReader">The number of the last reader that had joined before the records were read.</param>
    public void Add(JournalOffset from, StepBatch batch, JournalOffset head, long lastReader)
    {
        lock (_lock)
        {
            _failures = 0;
            RaiseHead(head);
            if (batch.Next == from && from == _end)
                return;
            if (from == _end && _readers.Count > 0)
                Append(new Chunk(from, batch, lastReader));
        }
        Wake();
    }

    /// <summary>Notes a record that a measurement or a reader's own read has shown.</summary>
    public void NoteHead(JournalOffset head)
    {
        lock (_lock)
            RaiseHead(head);
    }

    public void Fail()
    {
        lock (_lock)
            _failures++;
        Wake();
    }

    /// <summary>Has the waiting readers ask again.</summary>
    public void Wake()
    {
        Interlocked.Increment(ref _version);
        _changed.Raise();
    }

    public void Leave(long reader)
    {
        lock (_lock)
            Forget(reader);
    }

    private void RaiseHead(JournalOffset head) => _head = head > _head ? head : _head;

    private void Append(Chunk chunk)
    {
        if (_readers.Count > 1)
            SharedBodies.Enable(chunk.Batch);
        _chunks.Enqueue(chunk);
        _bytes += chunk.Batch.Weight;
        _end = chunk.Batch.Next;
        Trim();
    }

    /// <summary>A reader that waits at the former end is woken by the fetch from there, because those records exist.</summary>
    private void Restart(JournalOffset from)
    {
        _chunks.Clear();
        _bytes = 0;
        _end = from;
        RaiseHead(from);
    }

    private void Forget(long reader)
    {
        if (_readers.Remove(reader))
            Trim();
    }

    /// <summary>A reader gets nothing that was read before it joined, because a removal may have rewritten those records since.</summary>
    private StepBatch? Take(long reader, JournalOffset from, ReadLimit size)
    {
        if (from < Start || from >= _end)
            return null;
        var steps = new List<JournalStep>();
        var next = from;
        var bytes = 0L;
        foreach (var chunk in _chunks.Where(each => each.Batch.Next > from).TakeWhile(each => each.LastReader >= reader))
        {
            foreach (var step in chunk.Batch.Steps.Where(step => step.Position.Offset >= from))
            {
                if (steps.Count >= size.Records || bytes >= size.Bytes)
                    return new StepBatch(step.Position.Offset, steps);
                steps.Add(step);
                bytes += EventWeight.Of(step.Events);
            }
            next = chunk.Batch.Next;
        }
        return next > from ? new StepBatch(next, steps) : null;
    }

    /// <summary>Drops what all readers have taken. If that is not enough, it drops what the fastest one has.</summary>
    private void Trim()
    {
        var slowest = _end;
        var fastest = default(JournalOffset);
        foreach (var next in _readers.Values)
        {
            slowest = next < slowest ? next : slowest;
            fastest = next > fastest ? next : fastest;
        }
        while (_chunks.TryPeek(out var oldest) && (oldest.Batch.Next <= slowest || (IsFull && oldest.Batch.Next <= fastest)))
            _bytes -= _chunks.Dequeue().Batch.Weight;
        if (_grant.Bytes != _bytes)
            _grant.Resize(_bytes);
    }

    private sealed record Chunk(JournalOffset From, StepBatch Batch, long LastReader);
}

/// <summary>How a reader of a <see cref="StepTail"/> continues. With neither value, it reads records that exist by itself.</summary>
/// <param name="Batch">Its next records.</param>
/// <param name="WaitsAt">The version of the tail, if the reader must wait for a fetch.</param>
internal readonly record struct TailTurn(StepBatch? Batch, long? WaitsAt)
{
    public static TailTurn Alone => default;
}

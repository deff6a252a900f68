using System.Runtime.CompilerServices;

namespace Daybook.Core.Log;

/// <summary>
/// The commands that an owner has appended and not indexed yet, so that a busy partition does not read its journal back to index them.
/// It is a cache: it fills only while the partition is busy, and the journal has whatever it lacks. Safe for many threads.
/// </summary>
/// <param name="first">The offset of the owner's first record.</param>
/// <param name="busyRate">See <see cref="BusyRate"/>.</param>
/// <param name="time">The clock.</param>
internal sealed class AppendedCommands(JournalOffset first, int busyRate, TimeProvider time)
{
    /// <summary>Below this many records a second, reading them back costs too little to be worth the memory.</summary>
    public const int BusyRate = 5000;

    /// <summary>A chunk stays out of the large object heap.</summary>
    private const int ChunkCommands = 2048;

    private readonly Lock _lock = new();
    private readonly Queue<List<IndexedCommand>> _chunks = [];
    private readonly Stack<List<IndexedCommand>> _spare = [];
    private List<IndexedCommand>? _last;
    private int _busyRate = busyRate;
    private int _window = int.MaxValue;
    private bool _isBusy = busyRate == 0;
    private (long Time, JournalOffset Next) _lastTick = (time.GetTimestamp(), first);

    // It has every command from the first offset up to the second.
    private JournalOffset _from = first;
    private JournalOffset _next = first;

    /// <summary>Its memory, approximately.</summary>
    public long Bytes => (long)(_chunks.Count + _spare.Count) * ChunkCommands * Unsafe.SizeOf<IndexedCommand>();

    /// <summary>Notes the commands of an entry. Call it for each sealed entry, in order.</summary>
    /// <param name="next">The offset after its last record.</param>
    /// <param name="entry">Its bytes.</param>
    public void Offer(JournalOffset next, ReadOnlySpan<byte> entry)
    {
        lock (_lock)
        {
            if (!_isBusy)
            {
                _from = _next = next;
                return;
            }
            for (var cursor = new RecordCursor(entry); cursor.MoveNext(); _next = _next.Plus(1))
            {
                if (IndexedCommand.TryRead(cursor, _next, out var command))
                    (_last is { Count: < ChunkCommands } ? _last : AddChunk()).Add(command);
            }
        }
    }

    /// <summary>Gives a builder some of its next commands, and forgets those before them.</summary>
    /// <param name="builder">The builder.</param>
    /// <param name="end">Where to stop at the latest. The records before it must be durable.</param>
    /// <returns>False if the builder has to read the journal.</returns>
    public bool TryFeed(CommandRunBuilder builder, JournalOffset end)
    {
        lock (_lock)
        {
            while (_chunks.TryPeek(out var passed) && passed[^1].Offset < builder.Next)
                DropFirstChunk();
            if (builder.Next < _from || end > _next)
                return false;
            if (_chunks.TryPeek(out var chunk))
                Feed(builder, chunk, end);
            else
                builder.SkipTo(end);
            return true;
        }
    }

    /// <summary>Adopts another <see cref="BusyRate"/>, and keeps no spare memory beyond a window of commands.</summary>
    public void Resize(int rate, int window)
    {
        lock (_lock)
        {
            if (window < _window)
                _spare.Clear();
            _busyRate = rate;
            _window = window;
        }
    }

    /// <summary>Called at intervals, to tell whether the partition is busy. If it is not, the memory is freed.</summary>
    public void Tick()
    {
        lock (_lock)
        {
            if (time.GetElapsedTime(_lastTick.Time).TotalSeconds is var seconds && seconds < 1)
                return;
            (_isBusy, _lastTick) = (_next.Value - _lastTick.Next.Value >= _busyRate * seconds, (time.GetTimestamp(), _next));
            if (_isBusy)
                return;
            _chunks.Clear();
            _spare.Clear();
            (_last, _from) = (null, _next);
        }
    }

    private static void Feed(CommandRunBuilder builder, List<IndexedCommand> chunk, JournalOffset end)
    {
        var from = builder.Next;
        foreach (var command in chunk)
        {
            if (command.Offset >= end)
            {
                builder.SkipTo(end);
                return;
            }
            if (command.Offset >= from)
                builder.Add(command);
        }
    }

    private List<IndexedCommand> AddChunk()
    {
        _chunks.Enqueue(_last = _spare.TryPop(out var spare) ? spare : new(ChunkCommands));
        return _last;
    }

    private void DropFirstChunk()
    {
        var chunk = _chunks.Dequeue();
        (_from, _last) = (chunk[^1].Offset.Plus(1), chunk == _last ? null : _last);
        chunk.Clear();
        if (_chunks.Count + _spare.Count <= _window / ChunkCommands)
            _spare.Push(chunk);
    }
}

namespace Daybook.Core.Log;

/// <summary>
/// The source of a process's sequence numbers. With several owners it is a hybrid logical clock, which moves past every number that the
/// process hears of. A sole owner only counts, in an era of its own. Safe for many threads.
/// </summary>
/// <param name="time">The clock that it follows; null in a client, which only passes numbers on.</param>
/// <param name="isSole">Whether one process owns all partitions.</param>
internal sealed class SequenceClock(TimeProvider? time, bool isSole)
{
    private readonly Lock _lock = new();
    private SequenceNumber _last;
    private long _offset = long.MinValue / 2; // of the ticks from the monotonic clock

    public bool IsSole => isSole;

    /// <summary>At least every number so far, and below all later ones; the default value in a client that has heard of none.</summary>
    public SequenceNumber Now => Advance(0);

    /// <summary>The number for an entry.</summary>
    public SequenceNumber Next() => Advance(1);

    /// <summary>Takes a number from another process. A sole owner ignores it, so that it never writes in its successor's era.</summary>
    public void Observe(SequenceNumber number)
    {
        if (!isSole)
            MovePast(number);
    }

    /// <summary>Makes all later numbers greater. From there, it keeps advancing at the rate of the monotonic clock.</summary>
    public void MovePast(SequenceNumber number)
    {
        lock (_lock)
        {
            if (!number.IsStored || number <= _last)
                return;
            var floor = number == SequenceNumber.EndOf(number.Era) ? new(number.Era + 1, 0) : number;
            if (time is not null && !isSole)
                _offset = Math.Max(floor.Era == _last.Era ? _offset : long.MinValue, floor.Ticks - Monotonic(time));
            _last = isSole && time is not null ? SequenceNumber.Max(floor, new(floor.Era, time.GetUtcNow().UtcTicks)) : floor;
        }
    }

    private static long Monotonic(TimeProvider time) => time.GetElapsedTime(0).Ticks;

    private SequenceNumber Advance(int step)
    {
        lock (_lock)
        {
            if (!_last.IsStored && time is not null)
                MovePast(SequenceNumber.First);
            if (!_last.IsStored)
                return default;
            if (time is null || isSole)
                return _last = _last.Plus(step);
            var wall = time.GetUtcNow().UtcTicks;
            var monotonic = Monotonic(time);
            _offset = Math.Max(_offset, wall - monotonic);
            return _last = new(_last.Era, Math.Max(_last.Ticks + step, monotonic + _offset));
        }
    }
}

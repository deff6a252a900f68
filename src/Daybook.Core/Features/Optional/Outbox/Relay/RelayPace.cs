namespace Daybook.Core.Features;

/// <summary>Chooses when the relay reads, and how far. It affects only delay and cost.</summary>
internal sealed class RelayPace(TimeProvider clock)
{
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(3);

    private const int BusyRows = 16, RestFactor = 4;

    private static readonly TimeSpan s_leastPause = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan s_busyRest = TimeSpan.FromMilliseconds(100), s_longestRest = TimeSpan.FromSeconds(1);

    private readonly long _start = clock.GetTimestamp();
    private TimeSpan _began, _restUntil, _deepAt, _pollAt;
    private long _announcedTicks = -Interval.Ticks;
    private volatile bool _isWanted = true;
    private int _leading, _left;

    /// <summary>The time until the next pass.</summary>
    public TimeSpan Pause => Max(TimeSpan.Zero, (_isWanted ? _restUntil : Max(_restUntil, _pollAt)) - Now);

    private TimeSpan Now => clock.GetElapsedTime(_start);

    /// <summary>A row may be announced before its commit, so passes follow at growing intervals. Any thread may call it.</summary>
    public void Announce()
    {
        Volatile.Write(ref _announcedTicks, Now.Ticks);
        Request();
    }

    public void Request() => _isWanted = true;

    /// <summary>Most passes read one page. A deep one also looks behind the rows that had no room, in a fifth of the time.</summary>
    /// <returns>How many rows to read.</returns>
    public int Begin(int inFlight)
    {
        (_isWanted, _began, _pollAt) = (false, Now, Now);
        return (int)Math.Min(int.MaxValue, OutboxPage.MostRows + inFlight + (_began >= _deepAt ? 4L * _left : _leading));
    }

    /// <summary>Each pass steps over waiting rows, and over deleted ones until the database vacuums them. So a busy relay rests in
    /// proportion, and its batches grow.</summary>
    public void End(RelayPass pass)
    {
        var (now, isClogged) = (Now, pass.Rows - pass.Started.Count >= OutboxPage.MostRows);
        var rest = RestFactor * (now - _began);
        if (_began >= _deepAt)
            (_left, _deepAt) = (pass.Left, pass.Left >= OutboxPage.MostRows ? now + rest : now);
        _leading = pass.Leading;
        _restUntil = now + (isClogged ? Min(rest / 2, s_longestRest) : pass.Rows >= BusyRows && pass.IsComplete ? Min(rest, s_busyRest)
            : TimeSpan.Zero);
        _pollAt = pass.IsComplete ? now + Min(Interval, s_leastPause + now - TimeSpan.FromTicks(Volatile.Read(ref _announcedTicks)))
            : Min(now + Interval, _deepAt);
    }

    private static TimeSpan Min(TimeSpan one, TimeSpan other) => one < other ? one : other;

    private static TimeSpan Max(TimeSpan one, TimeSpan other) => one > other ? one : other;
}

namespace Daybook.Core.Features;

/// <summary>
/// One pause for each command type, for the failing timers that there is no room to remember one by one. They stay in the table. A pause
/// takes effect with the next round, so the timers behind them in the queue get their attempt. Used under the lock of
/// <see cref="TimerSends"/>.
/// </summary>
internal sealed class SharedRetries
{
    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(30);

    private readonly Dictionary<string, (DateTimeOffset Through, DateTimeOffset RetryAt, long Round)> _pauses = new(StringComparer.Ordinal);

    /// <returns>When to try the timer again.</returns>
    public DateTimeOffset Add(TimerSend send, DateTimeOffset now)
    {
        var pause = _pauses.GetValueOrDefault(send.Type);
        if (pause.RetryAt <= now)
            (pause.RetryAt, pause.Round) = (now + s_pause, send.Round);
        if (send.Timer.At > pause.Through)
            pause.Through = send.Timer.At;
        _pauses[send.Type] = pause;
        return pause.RetryAt;
    }

    /// <summary>Until when a timer that may be one of them must wait; null if it need not.</summary>
    public DateTimeOffset? RetryAt(TimerSend send, DateTimeOffset now) =>
        _pauses.TryGetValue(send.Type, out var pause) && pause.Round != send.Round && send.Timer.At <= pause.Through && pause.RetryAt > now
            ? pause.RetryAt
            : null;
}

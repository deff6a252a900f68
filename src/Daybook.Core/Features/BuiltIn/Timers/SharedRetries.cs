namespace Daybook.Core.Features;

/// <summary>
/// One pause for each command type, for the failing timers that there is no room to remember one by one. They stay in the table. A pause
/// covers the queue up to the last failure, and takes effect with the next round, so the timers behind get their attempt. Only when they
/// all had room does the next pause start from the front again. Used under the lock of <see cref="TimerSends"/>.
/// </summary>
internal sealed class SharedRetries
{
    /// <summary>After this long without a failure, pauses are short again.</summary>
    private static readonly TimeSpan s_recovered = TimeSpan.FromMinutes(10);

    private readonly Dictionary<string, Pause> _pauses = new(StringComparer.Ordinal);

    /// <returns>When to try the timer again.</returns>
    public DateTimeOffset Add(TimerSend send, DateTimeOffset now)
    {
        if (!_pauses.TryGetValue(send.Type, out var pause) || pause.RetryAt <= now)
        {
            var number = pause is null || now - pause.RetryAt > s_recovered ? 1 : pause.Number + 1;
            var through = pause is { IsCrowded: true } ? pause.Through : send.Timer;
            _pauses[send.Type] = pause = new Pause(number, now + TimerSends.Pauses.After(number), send.Round) { Through = through };
        }
        if (IsBehind(send.Timer, pause.Through))
            pause.Through = send.Timer;
        return pause.RetryAt;
    }

    /// <summary>Until when a timer that may be one of them must wait; null if it need not.</summary>
    /// <param name="send">The next unknown timer in the queue.</param>
    /// <param name="hasRoom">Whether it could be sent now.</param>
    /// <param name="now">The time of the round.</param>
    public DateTimeOffset? RetryAt(TimerSend send, bool hasRoom, DateTimeOffset now)
    {
        if (!_pauses.TryGetValue(send.Type, out var pause) || pause.RetryAt <= now)
            return null;
        var waits = pause.Round != send.Round && !IsBehind(send.Timer, pause.Through);
        pause.IsCrowded = !waits && !hasRoom;
        return waits ? pause.RetryAt : null;
    }

    private static bool IsBehind(EndedTimer timer, EndedTimer other) => timer.At != other.At
        ? timer.At > other.At
        : string.CompareOrdinal(TimerTable.PlaceOf(default, timer), TimerTable.PlaceOf(default, other)) > 0;

    private sealed record Pause(int Number, DateTimeOffset RetryAt, long Round)
    {
        public required EndedTimer Through { get; set; }

        /// <summary>Whether the last timer of the queue still waits for room.</summary>
        public bool IsCrowded { get; set; }
    }
}

namespace Daybook.Outboxes;

/// <summary>
/// Chooses where and when the relay reads. Transactions commit out of order, so a full pass reads the table from its start every few
/// seconds, and correctness rests on that alone. Passes in between start at the oldest key that was announced lately. They skip the index
/// entries of deleted rows, which stay until the database vacuums them.
/// </summary>
internal sealed class OutboxScan(TimeProvider clock)
{
    private static readonly TimeSpan s_fullInterval = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan s_generation = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan s_leastPause = TimeSpan.FromMilliseconds(10);

    private readonly Lock _lock = new();
    private string? _young, _old, _cursor;
    private long _announcedAt, _agedAt;
    private long? _fullEndedAt;
    private bool _isFull;

    /// <summary>A row may be announced before its commit, so passes follow at growing intervals.</summary>
    public TimeSpan Pause
    {
        get
        {
            lock (_lock)
            {
                return _cursor is not null ? TimeSpan.Zero
                    : s_leastPause + ((_young ?? _old) is null ? UntilFull : clock.GetElapsedTime(_announcedAt));
            }
        }
    }

    private TimeSpan UntilFull => _fullEndedAt is { } at && clock.GetElapsedTime(at) is var age && age < s_fullInterval
        ? s_fullInterval - age
        : TimeSpan.Zero;

    public static string? Least(string? one, string? other) =>
        one is null || (other is not null && string.CompareOrdinal(other, one) < 0) ? other : one;

    /// <summary>Any thread may call it.</summary>
    public void Announce(string batch)
    {
        lock (_lock)
            (_young, _announcedAt) = (Least(_young, batch), clock.GetTimestamp());
    }

    /// <returns>The first key of the next page, which is never inside a batch; null if there is nothing to read.</returns>
    public string? Next(out bool beginsFullPass)
    {
        beginsFullPass = false;
        if (_cursor is not null)
            return _cursor;
        lock (_lock)
        {
            var announced = Least(_young, _old);
            if (clock.GetElapsedTime(_agedAt) >= s_generation)
                (_old, _young, _agedAt) = (_young, null, clock.GetTimestamp());
            beginsFullPass = _isFull = UntilFull == TimeSpan.Zero;
            return _isFull ? "" : announced;
        }
    }

    /// <param name="last">The last batch of a page that was cut short; null at the end of the table.</param>
    public void Advance(string? last)
    {
        _cursor = last is null ? null : OutboxKey.After(last);
        if (last is null && _isFull)
            _fullEndedAt = clock.GetTimestamp();
    }
}

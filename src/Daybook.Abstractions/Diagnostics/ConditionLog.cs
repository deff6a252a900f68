using System.Collections.Concurrent;

namespace Daybook.Diagnostics;

/// <summary>How long a condition has lasted, and how often it was observed in that time.</summary>
/// <param name="Duration">The time since the first observation.</param>
/// <param name="Count">The number of observations, including those that were not logged.</param>
internal readonly record struct Episode(TimeSpan Duration, long Count);

/// <summary>
/// Decides when a lasting condition, such as a server that is down, is logged: when it starts, once per interval while it lasts, and when
/// it ends. The caller writes the lines, so each keeps its own event id and parameters. Safe for concurrent use.
/// </summary>
/// <remarks>
/// There is no timer: a reminder is due at the first observation after the interval. A condition that keeps starting and ending has at most
/// <see cref="StartsPerInterval"/> starts logged per interval, and an end is logged only if the condition itself was.
/// </remarks>
/// <param name="time">The clock.</param>
/// <param name="interval">The time between reminders; <see cref="DefaultInterval"/> if null.</param>
internal sealed class ConditionLog(TimeProvider time, TimeSpan? interval = null)
{
    public const int StartsPerInterval = 3;

    public static readonly TimeSpan DefaultInterval = TimeSpan.FromMinutes(1);

    private readonly TimeSpan _interval = interval ?? DefaultInterval;
    private readonly Lock _mutex = new();
    private volatile bool _active;
    private long _startedAt;
    private long _count;
    private long? _loggedAt;
    private long _windowAt;
    private int _startsInWindow;

    /// <summary>Whether the condition has been observed and has not ended since.</summary>
    public bool IsActive => _active;

    /// <summary>Records that the condition holds.</summary>
    /// <param name="episode">The condition so far. Its count is 1 when the condition starts.</param>
    /// <returns>Whether to log it now.</returns>
    public bool Observe(out Episode episode)
    {
        lock (_mutex)
        {
            var now = time.GetTimestamp();
            if (!_active)
            {
                (_startedAt, _count, _loggedAt) = (now, 0, null);
                _active = true;
            }

            episode = new Episode(time.GetElapsedTime(_startedAt, now), ++_count);
            var due = _loggedAt is { } last ? time.GetElapsedTime(last, now) >= _interval : MayLogStart(now);
            _loggedAt = due ? now : _loggedAt;
            return due;
        }
    }

    /// <summary>Records that the condition does not hold. Takes no lock unless it did, so it can be called after every success.</summary>
    /// <param name="episode">The condition that has ended.</param>
    /// <returns>Whether to log the end.</returns>
    public bool End(out Episode episode)
    {
        episode = default;
        if (!_active)
        {
            return false;
        }

        lock (_mutex)
        {
            if (!_active)
            {
                return false;
            }

            _active = false;
            episode = new Episode(time.GetElapsedTime(_startedAt), _count);
            return _loggedAt is not null;
        }
    }

    private bool MayLogStart(long now)
    {
        if (_startsInWindow == 0 || time.GetElapsedTime(_windowAt, now) >= _interval)
        {
            (_windowAt, _startsInWindow) = (now, 0);
        }

        var allowed = _startsInWindow < StartsPerInterval;
        _startsInWindow += allowed ? 1 : 0;
        return allowed;
    }
}

/// <summary>A <see cref="ConditionLog"/> for each key. Keys are kept, so use a small set of them, such as servers or partitions.</summary>
/// <param name="time">The clock.</param>
/// <param name="interval">The time between reminders; <see cref="ConditionLog.DefaultInterval"/> if null.</param>
internal sealed class ConditionLog<TKey>(TimeProvider time, TimeSpan? interval = null)
    where TKey : notnull
{
    private readonly ConcurrentDictionary<TKey, ConditionLog> _conditions = new();

    /// <summary>Records that the condition holds for a key, and returns whether to log it now.</summary>
    public bool Observe(TKey key, out Episode episode) =>
        _conditions.GetOrAdd(key, static (_, with) => new ConditionLog(with.time, with.interval), (time, interval)).Observe(out episode);

    /// <summary>Records that the condition does not hold for a key, and returns whether to log the end.</summary>
    public bool End(TKey key, out Episode episode)
    {
        episode = default;
        return _conditions.TryGetValue(key, out var condition) && condition.End(out episode);
    }
}

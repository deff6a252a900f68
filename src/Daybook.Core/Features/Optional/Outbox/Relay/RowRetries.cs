using System.Collections.Concurrent;
using Daybook.Scheduling;

namespace Daybook.Core.Features;

/// <summary>
/// The rows that must be tried again. Each backs off by itself, and only a few are tried in a second, so an outage causes little load
/// whatever the backlog. Each success allows two more attempts, so the relay recovers quickly.
/// </summary>
internal sealed class RowRetries(TimeProvider clock, int perSecond)
{
    private static readonly Backoff s_backoff = new(TimeSpan.FromMilliseconds(250), TimeSpan.FromSeconds(10));
    private static readonly TimeSpan s_second = TimeSpan.FromSeconds(1);

    private readonly ConcurrentDictionary<string, Retry> _rows = new();
    private readonly PriorityQueue<Retry, TimeSpan> _due = new();
    private readonly long _start = clock.GetTimestamp();
    private TimeSpan _refillAt;
    private int _allowed;

    public bool IsEmpty => _rows.IsEmpty;

    /// <summary>The error of one of the rows.</summary>
    public string? Error => _rows.FirstOrDefault().Value?.Error;

    /// <summary>Any thread may call it.</summary>
    public bool Contains(string key) => _rows.ContainsKey(key);

    /// <summary>Notes that a pass has found the row, and returns whether the row must still wait.</summary>
    public bool Holds(string key, long pass)
    {
        if (!_rows.TryGetValue(key, out var retry))
            return false;
        retry.Pass = pass;
        return !retry.IsDue;
    }

    public void Add(string key, string error)
    {
        var retry = _rows[key] = new((_rows.GetValueOrDefault(key)?.Failures ?? 0) + 1, error);
        _due.Enqueue(retry, clock.GetElapsedTime(_start) + s_backoff.After(retry.Failures));
    }

    public void NoteSuccess(string key)
    {
        if (_rows.TryRemove(key, out _))
            _allowed += 2;
    }

    /// <summary>Forgets the rows that a complete pass has not found, because somebody else deleted them.</summary>
    public void KeepThoseOf(long pass)
    {
        foreach (var (key, retry) in _rows.Where(each => each.Value.Pass != pass))
            retry.IsDue = _rows.TryRemove(key, out _);
    }

    /// <returns>Whether a row has become due.</returns>
    public bool Advance()
    {
        var now = clock.GetElapsedTime(_start);
        if (now >= _refillAt)
            (_allowed, _refillAt) = (_due.Count == 0 ? perSecond : Math.Max(_allowed, perSecond), now + s_second);
        var before = _allowed;
        while (_allowed > 0 && _due.TryPeek(out var retry, out var at) && at <= now)
        {
            _allowed -= retry.IsDue ? 0 : 1;
            _due.Dequeue().IsDue = true;
        }
        return _allowed < before;
    }

    private sealed record Retry(int Failures, string Error)
    {
        public bool IsDue { get; set; }

        public long Pass { get; set; }
    }
}

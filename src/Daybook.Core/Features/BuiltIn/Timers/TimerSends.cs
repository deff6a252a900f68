using Daybook.Scheduling;

namespace Daybook.Core.Features;

/// <summary>The due timers of a partition whose ends the table does not show yet: in flight, waiting for a retry, or finished. Each
/// makes progress by itself. Safe for many threads.</summary>
/// <param name="limits">How many it holds. The others wait in the table.</param>
/// <param name="time">The clock.</param>
/// <param name="scheduler">Runs those who wait.</param>
/// <param name="taken">Is called when timers were taken.</param>
internal sealed class TimerSends(TimerLimits limits, TimeProvider time, Scheduler scheduler, Action taken)
{
    /// <summary>How many timers are read, and how many ends are recorded, at a time at most.</summary>
    public const int Page = 1000;

    private static readonly TimeSpan s_patience = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan s_slow = TimeSpan.FromSeconds(5);

    private readonly Lock _lock = new();
    private readonly Signal _changed = new(scheduler);
    private readonly Dictionary<EndedTimer, TimerSend> _known = [];
    private readonly HashSet<TimerSend> _running = [];
    private readonly Dictionary<string, long> _bytesByType = new(StringComparer.Ordinal);
    private readonly HashSet<TimerSend> _failing = [];
    private readonly Queue<TimerSend> _finished = [];
    private readonly List<TimerSend> _recorded = [];
    private readonly SharedRetries _forgotten = new();
    private long _round;

    public TimerLimits Limits => limits;

    /// <summary>Its memory.</summary>
    public long Bytes
    {
        get
        {
            lock (_lock)
                return ((long)_known.Count * TimerLimits.BytesPerTimer) + _bytesByType.Values.Sum();
        }
    }

    /// <summary>Whether commands are in flight, or ends are not recorded yet.</summary>
    public bool IsBusy => Locked(() => _running.Count > 0 || _finished.Count > 0)();

    /// <summary>Which commands fail or take long, in words; null when none does.</summary>
    public string? Trouble
    {
        get
        {
            lock (_lock)
            {
                if (_failing.FirstOrDefault(send => send.Error is not null) is { } failing)
                    return $"Timer commands that failed and are being retried: {_failing.Count}, such as {failing}: {failing.Error}";
                var slow = _running.Where(send => time.GetElapsedTime(send.StartedAt) > s_slow).ToList();
                return slow.Count == 0 ? null
                    : $"Timer commands without an outcome after {s_slow.TotalSeconds} s: {slow.Count}, such as {slow[0]}. A behavior or " +
                        "preparation has not returned, or the partition of the command is not responding.";
            }
        }
    }

    /// <summary>Whether a tenant has a command in flight, or a failure that is not recorded yet.</summary>
    public bool IsSending(string tenant)
    {
        lock (_lock)
            return _known.Values.Except(_recorded).Any(send => send.Command is not null && send.Scope == tenant);
    }

    /// <summary>The pause after a number of failures in a row: 100 ms, doubling up to 30 s.</summary>
    public static Backoff Pauses => new(TimeSpan.FromMilliseconds(100), TimeSpan.FromSeconds(30));

    /// <summary>Takes timers that are due. A timer that was cancelled or replaced is finished at once.</summary>
    /// <returns>The timers to be sent now, how many were in flight before, and when to look at the others again.</returns>
    public (List<TimerSend> Started, int Before, DateTimeOffset Next) Take(List<TimerRow> due, Func<TimerRow, bool> isCurrent,
        DateTimeOffset now)
    {
        var (started, next) = (new List<TimerSend>(), DateTimeOffset.MaxValue);
        int before;
        lock (_lock)
        {
            before = _running.Count;
            foreach (var row in due)
            {
                if (Take(row, isCurrent(row), now, started) is { } again && again < next)
                    next = again;
            }
        }
        _changed.Raise();
        taken();
        return (started, before, next);
    }

    /// <summary>Forgets the timers whose ends are recorded. Call it only where the queue will not show them again.</summary>
    public void ForgetRecorded()
    {
        lock (_lock)
        {
            foreach (var send in _recorded)
                _known.Remove(send.Timer);
            _recorded.Clear();
        }
    }

    /// <summary>All due timers were taken. One that waits for a retry and was not among them has ended elsewhere.</summary>
    public void EndRound()
    {
        lock (_lock)
        {
            foreach (var gone in _failing.Where(send => send.RetryAt is not null && send.Round != _round).ToArray())
            {
                _failing.Remove(gone);
                _known.Remove(gone.Timer);
            }
            _round++;
        }
    }

    /// <summary>A command has a recorded outcome, or has failed permanently.</summary>
    public void Finish(TimerSend send, bool hasFailed)
    {
        lock (_lock)
        {
            Land(send);
            End(send, hasFailed ? send.Command : null);
        }
        _changed.Raise();
    }

    /// <summary>An attempt has failed, and the next may succeed.</summary>
    /// <returns>When to try again. Timers with equal pauses share the time, so that one read of the queue serves them all.</returns>
    public DateTimeOffset Postpone(TimerSend send, Exception error)
    {
        DateTimeOffset retryAt;
        lock (_lock)
        {
            Land(send);
            var pause = Pauses.After(++send.Failures).Ticks;
            retryAt = new DateTimeOffset((((time.GetUtcNow().UtcTicks + (pause / 2)) / pause) + 1) * pause, TimeSpan.Zero);
            (send.Command, send.RetryAt, send.Error) = (null, retryAt, TimerTrouble.Of(error, send.Failures));
            if (_failing.Count < limits.MostWaiting || _failing.Contains(send))
            {
                _failing.Add(send);
            }
            else
            {
                _known.Remove(send.Timer);
                retryAt = _forgotten.Add(send, time.GetUtcNow());
            }
        }
        _changed.Raise();
        return retryAt;
    }

    /// <summary>Waits a moment for the commands of a page, so that a backlog is sent no faster than it is recorded.</summary>
    /// <param name="before">How many were in flight before the page.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    public ValueTask DrainAsync(int before, CancellationToken cancellationToken) =>
        BrieflyAsync(() => _running.Count <= before && _finished.Count <= limits.MostWaiting / 2, cancellationToken);

    /// <summary>Waits a moment for what is in flight, so that timers that are due together end together.</summary>
    /// <returns>Finished timers, perhaps none. Hand each back with <see cref="Return"/>.</returns>
    public async ValueTask<List<TimerSend>> NextFinishedAsync(CancellationToken cancellationToken)
    {
        var enough = Math.Min(Page, limits.MostWaiting / 2);
        await BrieflyAsync(() => _running.Count == 0 || _finished.Count >= enough, cancellationToken).ConfigureAwait(false);
        var finished = new List<TimerSend>();
        lock (_lock)
        {
            while (finished.Count < Page && _finished.TryDequeue(out var send))
                finished.Add(send);
        }
        _changed.Raise();
        return finished;
    }

    /// <summary>Takes finished timers back. Those whose ends could not be recorded are handed out again.</summary>
    public void Return(IEnumerable<TimerSend> finished, bool isRecorded)
    {
        lock (_lock)
        {
            foreach (var send in finished)
            {
                if (isRecorded)
                    _recorded.Add(send);
                else
                    _finished.Enqueue(send);
            }
        }
    }

    /// <returns>When the timer wants another look; null when it does not.</returns>
    private DateTimeOffset? Take(TimerRow row, bool isCurrent, DateTimeOffset now, List<TimerSend> started)
    {
        var isKnown = _known.TryGetValue(row.Ended, out var send);
        send ??= new TimerSend(row);
        send.Round = _round;
        if (isKnown && send.RetryAt is null)
            return null;
        if (isCurrent && send.RetryAt > now)
            return send.RetryAt;
        var hasRoom = _finished.Count < limits.MostWaiting
            && (!isCurrent || _bytesByType.GetValueOrDefault(send.Type) < limits.BytesOfType);
        if (isCurrent && !isKnown && _forgotten.RetryAt(send, hasRoom, now) is { } retryAt)
            return retryAt;
        if (!hasRoom)
            return now + TimeSpan.FromSeconds(1);
        (_known[send.Timer], send.RetryAt) = (send, null);
        if (!isCurrent)
        {
            End(send, null);
            return null;
        }
        (send.Command, send.StartedAt) = (row.Command, time.GetTimestamp());
        _bytesByType[send.Type] = _bytesByType.GetValueOrDefault(send.Type) + send.Bytes;
        _running.Add(send);
        started.Add(send);
        return null;
    }

    private void Land(TimerSend send)
    {
        _running.Remove(send);
        _bytesByType[send.Type] -= send.Bytes;
    }

    private void End(TimerSend send, StoredCommand? failed)
    {
        send.Command = failed;
        _failing.Remove(send);
        _finished.Enqueue(send);
    }

    private async ValueTask BrieflyAsync(Func<bool> condition, CancellationToken cancellationToken)
    {
        if (Locked(condition)())
            return;
        using var late = new CancellationTokenSource(s_patience, time);
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(late.Token, cancellationToken);
        await _changed.WaitForAsync(Locked(condition), ending.Token).AsTask().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancellationToken.ThrowIfCancellationRequested();
    }

    private Func<bool> Locked(Func<bool> condition) => () =>
    {
        lock (_lock)
            return condition();
    };
}

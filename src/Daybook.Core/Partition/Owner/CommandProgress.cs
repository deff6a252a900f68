namespace Daybook.Core.Partition;

/// <summary>
/// Measures how long the commands of a partition have been waiting without any of them completing, whatever they wait for: a write, a
/// read, a lock, a load or another process. A command that the store fails has not completed, so retries continue the same wait.
/// </summary>
internal sealed class CommandProgress(TimeProvider time)
{
    /// <summary>A command that comes later than this after a failure starts a new wait.</summary>
    private static readonly TimeSpan s_retry = TimeSpan.FromSeconds(10);

    private int _waiting;
    private int _waitingInTurns; // only the owner's turn writes it, so it needs no interlocked operation
    private long _since;
    private long _failedAt;
    private volatile bool _hasFailed;

    /// <summary>The time since a command last completed or, if later, since commands began to wait; zero when none waits.</summary>
    public TimeSpan WaitingFor => Waiting > 0 ? time.GetElapsedTime(Volatile.Read(ref _since)) : TimeSpan.Zero;

    private int Waiting => Volatile.Read(ref _waiting) + Volatile.Read(ref _waitingInTurns);

    /// <summary>Counts a command as waiting. Any thread may call it.</summary>
    public void Begin(long now)
    {
        StartWait(now);
        Interlocked.Increment(ref _waiting);
    }

    /// <summary>Counts a command as answered. Any thread may call it.</summary>
    public void End(Outcome? outcome, DaybookException? error, long now)
    {
        Note(outcome, error, now);
        Interlocked.Decrement(ref _waiting);
    }

    /// <summary>Counts a command as waiting, in the owner's turn.</summary>
    public void BeginInTurn(long now)
    {
        StartWait(now);
        Volatile.Write(ref _waitingInTurns, _waitingInTurns + 1);
    }

    /// <summary>Counts a command as answered, in the owner's turn.</summary>
    public void EndInTurn(Outcome? outcome, DaybookException? error, long now)
    {
        Note(outcome, error, now);
        Volatile.Write(ref _waitingInTurns, _waitingInTurns - 1);
    }

    private void StartWait(long now)
    {
        if (Waiting == 0 && !(_hasFailed && time.GetElapsedTime(Volatile.Read(ref _failedAt), now) < s_retry))
            Volatile.Write(ref _since, now);
    }

    private void Note(Outcome? outcome, DaybookException? error, long now)
    {
        var failed = error is null ? outcome is null or Outcome.InDoubt : error.IsTransient || error.Code == ErrorCode.StoreFailed;
        Volatile.Write(ref failed ? ref _failedAt : ref _since, now);
        _hasFailed = failed;
    }
}

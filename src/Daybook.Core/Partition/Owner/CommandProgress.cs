namespace Daybook.Core.Partition;

/// <summary>
/// Measures how long the commands of a partition have been waiting without any of them completing, whatever they wait for: a write, a
/// read, a lock, a key or another process. A command that the store fails has not completed, so retries continue the same wait.
/// </summary>
internal sealed class CommandProgress(TimeProvider time)
{
    /// <summary>A command that comes later than this after a failure starts a new wait.</summary>
    private static readonly TimeSpan s_retry = TimeSpan.FromSeconds(10);

    private int _waiting;
    private long _since;
    private long _failedAt;
    private volatile bool _hasFailed;

    /// <summary>The time since a command last completed or, if later, since commands began to wait; zero when none waits.</summary>
    public TimeSpan WaitingFor => Volatile.Read(ref _waiting) > 0 ? time.GetElapsedTime(Volatile.Read(ref _since)) : TimeSpan.Zero;

    /// <summary>Counts a command as waiting.</summary>
    public void Begin(long now)
    {
        if (Volatile.Read(ref _waiting) == 0 && !(_hasFailed && time.GetElapsedTime(Volatile.Read(ref _failedAt), now) < s_retry))
            Volatile.Write(ref _since, now);
        Interlocked.Increment(ref _waiting);
    }

    /// <summary>Counts a command as answered.</summary>
    /// <param name="answer">Its outcome or error; null when it has neither.</param>
    /// <param name="now">A timestamp.</param>
    public void End(object? answer, long now)
    {
        var failed = answer is null or Outcome.InDoubt or DaybookException { IsTransient: true }
            or DaybookException { Code: ErrorCode.StoreFailed };
        Volatile.Write(ref failed ? ref _failedAt : ref _since, now);
        _hasFailed = failed;
        Interlocked.Decrement(ref _waiting);
    }

    /// <summary>Counts a reply, if it is to a command.</summary>
    /// <returns>Its answer.</returns>
    public object? Replied(in Reply reply, long? now = null)
    {
        if (reply.Request is WriteRequest)
            End(reply.Answer, now ?? time.GetTimestamp());
        return reply.Answer;
    }

    /// <summary>Counts replies once the work that holds them back is over.</summary>
    public async Task EndAfterAsync(Task work, List<Reply> replies)
    {
        await work.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        replies.ForEach(reply => Replied(reply));
    }
}

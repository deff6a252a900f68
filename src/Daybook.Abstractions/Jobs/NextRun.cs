namespace Daybook.Jobs;

/// <summary>Does some of a job's work, starting from what is stored. It may be cancelled or repeated at any point. If it throws, it is
/// repeated after a backoff. Steps of one job never overlap, and start without an ambient tenant or trace.</summary>
internal delegate ValueTask<NextRun> JobStep(Job job, CancellationToken cancellationToken);

/// <summary>When a job wants its next step. <see cref="Job.Wake"/> ends any of these pauses.</summary>
internal readonly record struct NextRun
{
    /// <summary>The step made progress, and there may be more work.</summary>
    public static NextRun Now => default;

    /// <summary>There is no work until the job is woken.</summary>
    public static NextRun WhenWoken => After(Timeout.InfiniteTimeSpan);

    /// <summary>The job is finished, and leaves the list.</summary>
    public static NextRun Done => WhenWoken with { IsDone = true };

    public TimeSpan Delay { get; private init; }

    public bool IsDone { get; private init; }

    /// <summary>What blocks the work; null if nothing does.</summary>
    public string? Reason { get; private init; }

    /// <summary>There is no work now. Check again after a delay.</summary>
    public static NextRun After(TimeSpan delay) => new() { Delay = delay };

    /// <summary>There is work that cannot be done yet. The job is stuck if this lasts.</summary>
    /// <param name="reason">A sentence with the cause and, if an operator can help, the remedy.</param>
    /// <param name="delay">When to try again.</param>
    public static NextRun Blocked(string reason, TimeSpan delay) => new() { Delay = delay, Reason = reason };
}

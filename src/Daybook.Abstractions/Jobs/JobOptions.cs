using Daybook.Scheduling;

namespace Daybook.Jobs;

/// <summary>How a job is named, scheduled and judged.</summary>
/// <param name="Name">The kind of job, in lower case with hyphens, such as <c>retention</c>. It is a tag of metrics.</param>
internal sealed record JobOptions(string Name)
{
    /// <summary>Tells jobs of one kind apart, such as the name of a projection.</summary>
    public string? Instance { get; init; }

    public PartitionId? Partition { get; init; }

    /// <summary>Whether a job without a <see cref="Partition"/> works for the partitions that this process owns.</summary>
    public bool FollowsPartitions { get; init; }

    /// <summary>When the first step runs.</summary>
    public NextRun First { get; init; } = NextRun.Now;

    /// <summary>The job's clock, if it is not the supervisor's.</summary>
    public TimeProvider? Time { get; init; }

    public Backoff Backoff { get; init; } = new(TimeSpan.FromMilliseconds(100), TimeSpan.FromSeconds(10));

    /// <summary>How long the job may have work without making progress.</summary>
    public TimeSpan StuckAfter { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>Whether the <c>progress</c> check is unhealthy while the job is stuck. Otherwise it is degraded.</summary>
    public bool IsCritical { get; init; }

    /// <summary>Whether a step that hangs is cancelled and repeated. False where the application decides how long a call may take.
    /// Such a job gets no <see cref="Job.Heartbeat"/> either: it reports its own progress.</summary>
    public bool CancelsHungSteps { get; init; } = true;

    /// <summary>Reports work that the job has not noticed yet, such as new events in a feed. It must be quick and thread-safe.</summary>
    public Func<bool>? HasWork { get; init; }

    /// <summary>Logs a failure under the job's own event id, in place of the general one. Calls are rate-limited.</summary>
    public Action<Exception>? LogFailure { get; init; }

    /// <summary>Logs the end of the failures, with their duration, under the job's own event id.</summary>
    public Action<TimeSpan>? LogRecovery { get; init; }
}

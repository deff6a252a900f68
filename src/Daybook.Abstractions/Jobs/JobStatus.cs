using System.Text.Json.Serialization;

namespace Daybook.Jobs;

[JsonConverter(typeof(JsonStringEnumConverter<JobState>))]
internal enum JobState
{
    /// <summary>It has no work.</summary>
    [JsonStringEnumMemberName("idle")]
    Idle,

    [JsonStringEnumMemberName("running")]
    Running,

    /// <summary>It has work, and waits for something else.</summary>
    [JsonStringEnumMemberName("waiting")]
    Waiting,

    /// <summary>Its last attempt failed.</summary>
    [JsonStringEnumMemberName("failing")]
    Failing,
}

/// <summary>What health checks, metrics, the tool and the dashboard know about a job.</summary>
internal sealed record JobStatus(string Name, string? Instance, int? Partition, JobState State)
{
    /// <summary>Where it runs; set in reports that cover several processes.</summary>
    public string? Process { get; init; }

    /// <summary>What it is doing, such as "copying ledger 7".</summary>
    public string? Activity { get; init; }

    /// <summary>Why it is waiting or failing.</summary>
    public string? Reason { get; init; }

    /// <summary>How much of the current work is done, in the job's own unit; null if it does not count.</summary>
    public long? Done { get; init; }

    public long? Total { get; init; }

    /// <summary>How long it has had work without making progress.</summary>
    public TimeSpan StalledFor { get; init; }

    public bool IsStuck { get; init; }

    /// <inheritdoc cref="JobOptions.IsCritical"/>
    public bool IsCritical { get; init; }

    /// <summary>Whether a step hangs and ignores its cancellation.</summary>
    public bool NeedsRestart { get; init; }

    public DateTimeOffset? LastSuccess { get; init; }

    /// <summary>Once the job has moved on, only the kind of error remains: its message may quote data that is removed later.</summary>
    public string? LastError { get; init; }

    public DateTimeOffset? LastErrorAt { get; init; }

    /// <summary>The number of failures since the job started.</summary>
    public long Failures { get; init; }

    /// <summary>How many events a reaction has given up on that still wait as dead letters; set in reports for operators.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public int DeadLetters { get; init; }

    /// <summary>For example "projection balances on partition 3".</summary>
    public string Title() => $"{Name}{(Instance is null ? "" : $" {Instance}")}{(Partition is null ? "" : $" on partition {Partition}")}";

    /// <summary>Continues a sentence that begins with the title of a stuck job.</summary>
    public string Problem() =>
        $"has made no progress for {StalledFor.TotalSeconds:F0} s{(Activity is null ? "" : $" while {Activity}")}" +
        (NeedsRestart ? ", and cannot be cancelled. Restart the process." : Reason is null ? "." : $": {Reason}");
}

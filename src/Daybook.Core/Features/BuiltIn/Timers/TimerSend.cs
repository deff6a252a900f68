namespace Daybook.Core.Features;

/// <summary>A due timer from its first attempt until its end is recorded. <see cref="TimerSends"/> changes it, under its lock.</summary>
/// <param name="row">The timer.</param>
internal sealed class TimerSend(TimerRow row)
{
    public EndedTimer Timer { get; } = row.Ended;

    public string Type { get; } = row.Command!.Type;

    /// <inheritdoc cref="StoredCommand.Scope"/>
    public string? Scope { get; } = row.Command!.Scope();

    /// <inheritdoc cref="TimerLimits.BytesOf"/>
    public int Bytes { get; } = TimerLimits.BytesOf(row);

    public Guid CommandId { get; } = row.Command!.Id;

    /// <summary>The command while it is in flight, and after a permanent failure; else null, since many may wait for a retry.</summary>
    public StoredCommand? Command { get; set; }

    /// <summary>The timestamp at which the last attempt began.</summary>
    public long StartedAt { get; set; }

    /// <summary>When to try again; null unless it waits for that.</summary>
    public DateTimeOffset? RetryAt { get; set; }

    public int Failures { get; set; }

    /// <summary>Why the last attempt failed.</summary>
    public string? Error { get; set; }

    /// <summary>The last round in which the queue had it.</summary>
    public long Round { get; set; }

    public override string ToString() => $"{Type} ({CommandId}), due at {Timer.At:u}";
}

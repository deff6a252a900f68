namespace Daybook.Reactions;

/// <summary>How a reaction retries an event after a transient failure, and what happens when it gives up.</summary>
public sealed record RetryPolicy
{
    /// <summary>Retries without a limit, and parks after a permanent failure.</summary>
    public static RetryPolicy Default { get; } = new();

    /// <summary>The most attempts for one event, including the first; from 1. Default: no limit.</summary>
    public int? MaxAttempts { get; init; }

    /// <summary>The reaction gives up when an attempt fails this long after the first one began. Default: no limit.</summary>
    public TimeSpan? MaxDuration { get; init; }

    /// <summary>The delay after the first failure; it doubles, with jitter. Default: <c>ProjectionOptions.FirstRetryDelay</c>.</summary>
    public TimeSpan? FirstDelay { get; init; }

    /// <summary>The longest delay. Default: <c>ProjectionOptions.MaxRetryDelay</c>, or <see cref="FirstDelay"/> if that is more.</summary>
    public TimeSpan? MaxDelay { get; init; }

    /// <summary>What follows a permanent failure, or a limit being reached. Default: <see cref="GiveUp.Park"/>.</summary>
    public GiveUp Then { get; init; }
}

/// <summary>What a reaction does with an event that it gives up on.</summary>
public enum GiveUp
{
    /// <summary>Waits at the event until an operator retries or skips it.</summary>
    Park,

    /// <summary>Stores the event as a dead letter, and continues with the next.</summary>
    DeadLetter,
}

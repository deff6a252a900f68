namespace Daybook.Reactions;

/// <summary>How a reaction retries an event after a transient failure, and what happens when it gives up.</summary>
/// <example>
/// <code>
/// public RetryPolicy Retry =&gt; new() { MaxAttempts = 10, Then = GiveUp.DeadLetter };
/// </code>
/// </example>
public sealed record RetryPolicy
{
    /// <summary>
    /// The default policy: retries transient failures without a limit, and parks (stops) the reaction after a permanent failure.
    /// </summary>
    public static RetryPolicy Default { get; } = new();

    /// <summary>The maximum number of attempts for one event, including the first. It must be at least 1. Default: no limit.</summary>
    public int? MaxAttempts { get; init; }

    /// <summary>How long to keep retrying one event, counted from the start of the first attempt. Default: no limit.</summary>
    /// <remarks>The reaction gives up when an attempt fails after this time.</remarks>
    public TimeSpan? MaxDuration { get; init; }

    /// <summary>
    /// The delay before the first retry. It doubles after each further failure, with jitter. Default:
    /// <c>ProjectionOptions.FirstRetryDelay</c>.
    /// </summary>
    public TimeSpan? FirstDelay { get; init; }

    /// <summary>
    /// The maximum delay between retries. Default: <c>ProjectionOptions.MaxRetryDelay</c> or <see cref="FirstDelay"/>, whichever is longer.
    /// </summary>
    public TimeSpan? MaxDelay { get; init; }

    /// <summary>What to do after a permanent failure, or when a limit is reached. Default: <see cref="GiveUp.Park"/>.</summary>
    public GiveUp Then { get; init; }
}

/// <summary>What a reaction does with an event that it gives up on.</summary>
public enum GiveUp
{
    /// <summary>The reaction stops at the failed event until an operator retries or skips that event.</summary>
    Park,

    /// <summary>Stores the event as a dead letter, and continues with the next.</summary>
    DeadLetter,
}

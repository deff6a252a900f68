namespace Daybook.Reactions;

/// <summary>
/// Configures how a reaction (an event handler with side effects, such as sending email) retries after a transient failure, and what
/// happens when it gives up.
/// </summary>
/// <example>
/// <code>
/// public RetryPolicy Retry =&gt; new() { MaxAttempts = 10, Then = GiveUp.DeadLetter };
/// </code>
/// </example>
public sealed record RetryPolicy
{
    /// <summary>
    /// The default policy: retries transient failures forever. After a permanent failure, processing stops until an operator retries or
    /// skips the event.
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

    /// <summary>
    /// What to do with an event that fails permanently or runs out of retries. Default: <see cref="GiveUp.Park"/>, which stops processing
    /// until an operator retries or skips the event.
    /// </summary>
    public GiveUp Then { get; init; }
}

/// <summary>
/// What to do when handling an event fails permanently or runs out of retries: stop, or set the event aside and continue.
/// </summary>
public enum GiveUp
{
    /// <summary>The reaction stops at the failed event until an operator retries or skips that event.</summary>
    Park,

    /// <summary>
    /// Sets the failed event aside as a dead letter, which you can replay or drop later, and continues with the next event.
    /// </summary>
    DeadLetter,
}

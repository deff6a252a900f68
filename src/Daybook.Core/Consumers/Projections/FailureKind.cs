namespace Daybook.Projections;

/// <summary>How a projection responds to a failure.</summary>
public enum FailureKind
{
    /// <summary>The failure is transient, and is retried with delays until it ends.</summary>
    Retry,

    /// <summary>
    /// The failure may be transient, so the projection retries. After <see cref="ProjectionOptions.AttemptsBeforeParking"/> attempts, it
    /// parks (waits for an operator).
    /// </summary>
    RetryThenPark,

    /// <summary>The failure needs a manual fix, so the projection pauses (parks) until it is resumed.</summary>
    Park,

    /// <summary>The projection can no longer run on this partition in this process, so it stops.</summary>
    Stop,
}

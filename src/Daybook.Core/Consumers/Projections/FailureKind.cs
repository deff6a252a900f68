namespace Daybook.Projections;

/// <summary>How a projection responds to a failure.</summary>
public enum FailureKind
{
    /// <summary>The failure is transient, so the projection keeps retrying, with a delay between attempts.</summary>
    Retry,

    /// <summary>
    /// The failure may be transient, so the projection retries. After <see cref="ProjectionOptions.AttemptsBeforeParking"/> attempts, it
    /// pauses until an operator resumes it.
    /// </summary>
    RetryThenPark,

    /// <summary>The failure needs a manual fix, so the projection pauses until an operator resumes it.</summary>
    Park,

    /// <summary>The projection can no longer run on this partition in this process, so it stops.</summary>
    Stop,
}

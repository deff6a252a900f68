using Daybook.Projections;

namespace Daybook.Reactions;

/// <summary>A reaction failed on an event, and retries it after a delay.</summary>
/// <param name="reaction">The reaction.</param>
/// <param name="recorded">The event.</param>
/// <param name="failures">How many times in a row it has failed.</param>
/// <param name="policy">Sets the delay.</param>
/// <param name="inner">The failure.</param>
internal sealed class RetryEventException(ProjectionId reaction, RecordedEvent recorded, int failures, RetryPolicy policy, Exception inner)
    : DaybookException(ErrorCode.Unavailable,
        $"{reaction.Label} failed to handle event '{recorded.Type}' at {recorded.Position} of stream '{recorded.Stream}': " +
        ExceptionText.Describe(inner), inner)
{
    public RecordedEvent Recorded { get; } = recorded;

    public int Failures => failures;

    public RetryPolicy Policy => policy;
}

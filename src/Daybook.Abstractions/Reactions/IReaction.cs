using Daybook.Projections;

namespace Daybook.Reactions;

/// <summary>
/// Side effects that follow from events: a mail, a payment, a message, a command to another aggregate. Each event is reacted to at least
/// once, in the order of its partition and one at a time; progress is recorded after each record of the journal that was reacted to, with
/// the epoch of the partition's owner, so that an owner that was overtaken cannot record any (invariant F2). Never runs when a read model
/// is rebuilt. Carries <see cref="ReactionAttribute"/>.
/// </summary>
/// <remarks>
/// After a crash or a lost owner, the last record is delivered again, with the same
/// <see cref="ReactionContext.Id"/>. An owner that was overtaken may still have the effect it was at; the id is what makes it one. Called
/// from one thread at a time for each partition, unless <see cref="Concurrency"/> is raised.
/// </remarks>
public interface IReaction
{
    /// <summary>Whether there is anything to do for an event. Pure and quick: it is asked for every event of the book.</summary>
    bool Concerns(ProjectedEvent projected);

    /// <summary>
    /// Has the effect. When it throws, <see cref="IsTransient"/> and <see cref="Retry"/> decide what follows. By default a transient
    /// failure is retried without a limit, and any other parks the reaction at the event until an operator retries or skips it.
    /// </summary>
    /// <param name="context">The event, its idempotency id, and the way to send commands.</param>
    /// <param name="cancellationToken">Cancelled when the host stops, the partition is lost or the <see cref="Deadline"/> has passed; the
    /// event is then delivered again later.</param>
    ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken);

    /// <summary>
    /// How long one attempt may take. Then its token is cancelled, and the event comes again after a pause, as after every error that
    /// passes. An attempt that ignores its token may go on beside the next one. Default: without end,
    /// so that an effect that hangs holds up its partition.
    /// </summary>
    TimeSpan Deadline => Timeout.InfiniteTimeSpan;

    /// <summary>How failures are retried, and what happens when the reaction gives up. Read once, when the book opens.</summary>
    RetryPolicy Retry => RetryPolicy.Default;

    /// <summary>How many events of a partition may be handled at once; those that share a stream or a tag stay in order. Read once.
    /// Default 1.</summary>
    int Concurrency => 1;

    /// <summary>
    /// Whether an error may pass without anybody doing anything. Default: what Daybook calls transient or in doubt, timeouts, lost
    /// connections, HTTP 408, 429 and 5xx, and the transient errors of common databases, brokers and client libraries, even if another
    /// exception wraps them.
    /// </summary>
    bool IsTransient(Exception error) => TransientErrors.Is(error);
}

using Daybook.Projections;

namespace Daybook.Reactions;

/// <summary>
/// Runs a side effect for events, such as sending an email, a payment, a message or another command. Mark the class with
/// <see cref="ReactionAttribute"/>.
/// </summary>
/// <remarks>
/// Events are delivered at least once, in partition order and one at a time. Rebuilding a read model never runs a reaction. Progress is
/// recorded after each handled journal record, with the owner's epoch, so a former owner cannot record any. After a crash or takeover, the
/// last record is redelivered with the same <see cref="ReactionContext.Id"/>. A former owner may still finish its current call, so use that
/// id to deduplicate. Each partition calls from one thread at a time, unless <see cref="Concurrency"/> is raised.
/// </remarks>
/// <example>
/// <code>
/// [Reaction("shipping")]
/// public sealed class Shipping : IReaction
/// {
///     public bool Concerns(ProjectedEvent e) =&gt; e.Body is Paid;
///
///     public async ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken) =&gt;
///         await context.SendAsync(new Ship(((Paid)context.Event).Order), cancellationToken: cancellationToken);
/// }
/// </code>
/// </example>
public interface IReaction
{
    /// <summary>
    /// Returns whether the reaction handles an event. It must be pure and fast, because it is called for every event in the book.
    /// </summary>
    bool Concerns(ProjectedEvent projected);

    /// <summary>Performs the side effect for an event.</summary>
    /// <remarks>
    /// When it throws, <see cref="IsTransient"/> and <see cref="Retry"/> decide what follows. By default a transient failure is retried
    /// without a limit, and any other parks the reaction at the event until an operator retries or skips it.
    /// </remarks>
    /// <param name="context">The event, its idempotency id, and the way to send commands.</param>
    /// <param name="cancellationToken">Cancelled when the host stops, the partition is lost or the <see cref="Deadline"/> has passed; the
    /// event is then delivered again later.</param>
    ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken);

    /// <summary>The timeout for one attempt to handle an event. Default: infinite.</summary>
    /// <remarks>
    /// When it expires, the attempt's token is cancelled and the event is retried after a delay, as for any transient error. An attempt
    /// that ignores its token may overlap the next. Without a timeout, a hung attempt blocks the reaction on its partition.
    /// </remarks>
    TimeSpan Deadline => Timeout.InfiniteTimeSpan;

    /// <summary>How failures are retried, and what happens when the reaction gives up. Read once, when the book opens.</summary>
    RetryPolicy Retry => RetryPolicy.Default;

    /// <summary>The maximum number of events per partition that the reaction handles concurrently. Default 1.</summary>
    /// <remarks>Events that share a stream or a tag stay in order. The value is read once.</remarks>
    int Concurrency => 1;

    /// <summary>Returns whether an error is transient and should be retried.</summary>
    /// <remarks>
    /// Default: true for Daybook's transient and in-doubt errors, timeouts, lost connections, HTTP 408, 429 and 5xx, and the transient
    /// errors of common databases, brokers and client libraries, even if another exception wraps them.
    /// </remarks>
    bool IsTransient(Exception error) => TransientErrors.Is(error);
}

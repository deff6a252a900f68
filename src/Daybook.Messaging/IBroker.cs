namespace Daybook.Messaging;

/// <summary>
/// A destination in a message broker, such as a topic or subject, that an outlet publishes committed events to. It has one log for each
/// partition of the book. Only the outlet writes to it, so a log's last message shows the outlet's progress.
/// </summary>
public interface IBroker
{
    /// <summary>
    /// Claims a partition's log and reads its last message. Earlier publishers with the same <see cref="Producer.Name"/> are then rejected:
    /// immediately if the broker fences producers, and otherwise once this one has published.
    /// </summary>
    /// <param name="producer">The publisher's identity.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <exception cref="DaybookException">
    /// <see cref="ErrorCode.Unavailable"/>: the broker does not respond, and the outlet retries indefinitely.
    /// <see cref="ErrorCode.InvalidArgument"/>: the destination is unusable, and the outlet parks. After other errors, it retries a limited
    /// number of times and then parks.
    /// </exception>
    ValueTask<IPublisher> ClaimAsync(Producer producer, CancellationToken cancellationToken = default);
}

/// <summary>
/// Publishes one partition's events on behalf of its owner. After any error the publisher is unusable, and some of the messages may have
/// been stored. Dispose it and claim the log again to find out which.
/// </summary>
public interface IPublisher : IAsyncDisposable
{
    /// <summary>The last message that was in the log when it was claimed; null when there was none.</summary>
    LastMessage? Last { get; }

    /// <summary>
    /// Appends messages to the log in order and without gaps. The task completes when the broker has stored them all with its configured
    /// durability. Calls do not overlap.
    /// </summary>
    /// <param name="messages">One or more messages. Their bodies do not change until the task completes.</param>
    /// <param name="cancellationToken">Stops waiting, and makes the publisher unusable.</param>
    /// <exception cref="MessageRefusedException">The broker will never take one of them, such as one that is too large; the outlet parks at
    /// its event.</exception>
    /// <exception cref="DaybookException"><see cref="ErrorCode.Unavailable"/>: the broker does not answer, or another publisher has claimed
    /// the log; the outlet claims it again, unless its partition has a later owner.</exception>
    ValueTask PublishAsync(IReadOnlyList<OutgoingMessage> messages, CancellationToken cancellationToken = default);
}

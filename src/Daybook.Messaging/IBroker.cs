namespace Daybook.Messaging;

/// <summary>A destination in a message broker, such as a Kafka topic, to which Daybook publishes committed events.</summary>
/// <remarks>
/// It has one log for each partition of the book. Only the outlet writes to it, so a log's last message shows the outlet's progress.
/// </remarks>
public interface IBroker
{
    /// <summary>
    /// Opens a publisher that sends one Daybook partition's events to the broker, replacing any earlier publisher. It also reads the last
    /// published message, so that publishing can resume after it.
    /// </summary>
    /// <remarks>
    /// Earlier publishers with the same <see cref="Producer.Name"/> are then rejected: immediately if the broker fences producers, and
    /// otherwise once this one has published.
    /// </remarks>
    /// <param name="producer">The publisher's identity.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <exception cref="DaybookException">
    /// <see cref="ErrorCode.Unavailable"/>: the broker does not respond, and the outlet retries indefinitely.
    /// <see cref="ErrorCode.InvalidArgument"/>: the destination is unusable, and the outlet parks. After other errors, it retries a limited
    /// number of times and then parks.
    /// </exception>
    ValueTask<IPublisher> ClaimAsync(Producer producer, CancellationToken cancellationToken = default);
}

/// <summary>Publishes the events of one Daybook partition to a message broker, such as Kafka.</summary>
/// <remarks>
/// The process that owns the partition uses it. After any error the publisher is unusable, and some of the messages may have been stored.
/// Dispose it and claim the log again to find out which.
/// </remarks>
public interface IPublisher : IAsyncDisposable
{
    /// <summary>
    /// The last message that the broker had received from this Daybook partition when the publisher was created, or null if there was none.
    /// Publishing resumes after it.
    /// </summary>
    LastMessage? Last { get; }

    /// <summary>
    /// Publishes messages to the broker in order and without gaps. The task completes when the broker has stored them all with its
    /// configured durability. Calls do not overlap.
    /// </summary>
    /// <param name="messages">One or more messages. Their bodies do not change until the task completes.</param>
    /// <param name="cancellationToken">Stops waiting, and makes the publisher unusable.</param>
    /// <exception cref="MessageRefusedException">The broker will never take one of them, such as one that is too large; the outlet parks at
    /// its event.</exception>
    /// <exception cref="DaybookException"><see cref="ErrorCode.Unavailable"/>: the broker does not answer, or another publisher has claimed
    /// the log; the outlet claims it again, unless its partition has a later owner.</exception>
    ValueTask PublishAsync(IReadOnlyList<OutgoingMessage> messages, CancellationToken cancellationToken = default);
}

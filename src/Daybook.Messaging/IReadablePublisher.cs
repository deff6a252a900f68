namespace Daybook.Messaging;

/// <summary>
/// A publisher of events that can also read the last message stored in the message broker. Daybook uses it to notice that the broker has
/// lost messages, even while there is nothing to publish.
/// </summary>
/// <remarks>With any other publisher, Daybook detects them when it next calls <c>IBroker.ClaimAsync</c>.</remarks>
public interface IReadablePublisher : IPublisher
{
    /// <summary>
    /// Reads back from the message broker the last message published for this publisher's Daybook partition. Returns null if the broker has
    /// none.
    /// </summary>
    /// <remarks>
    /// It does not claim the log. The call may overlap <see cref="IPublisher.PublishAsync"/> and the disposal. An error does not end the
    /// publisher; the outlet reads again later.
    /// </remarks>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <returns>Null if the log is empty.</returns>
    ValueTask<LastMessage?> ReadLastAsync(CancellationToken cancellationToken = default);
}

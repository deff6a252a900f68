namespace Daybook.Messaging;

/// <summary>
/// A publisher that can read back the broker's last message, so that Daybook can detect lost messages even while there is nothing to
/// publish.
/// </summary>
/// <remarks>With any other publisher, Daybook detects them when it next calls <c>IBroker.ClaimAsync</c>.</remarks>
public interface IReadablePublisher : IPublisher
{
    /// <summary>Reads the last message that the broker has stored for this partition.</summary>
    /// <remarks>
    /// It does not claim the log. The call may overlap <see cref="IPublisher.PublishAsync"/> and the disposal. An error does not end the
    /// publisher; the outlet reads again later.
    /// </remarks>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <returns>Null if the log is empty.</returns>
    ValueTask<LastMessage?> ReadLastAsync(CancellationToken cancellationToken = default);
}

namespace Daybook.Messaging;

/// <summary>A publisher that can read the end of its log, so that an idle outlet notices lost messages. With any other publisher, the
/// outlet notices them when it next claims the log.</summary>
public interface IReadablePublisher : IPublisher
{
    /// <summary>
    /// Reads the last message in the log, without claiming it. The call may overlap <see cref="IPublisher.PublishAsync"/> and the disposal.
    /// An error does not end the publisher; the outlet reads again later.
    /// </summary>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <returns>Null if the log is empty.</returns>
    ValueTask<LastMessage?> ReadLastAsync(CancellationToken cancellationToken = default);
}

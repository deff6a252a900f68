namespace Daybook.Messaging;

/// <summary>
/// The exception thrown when a broker permanently rejects a message. Publishing stops at that event until you retry or skip it.
/// </summary>
/// <param name="refused">The rejected message.</param>
/// <param name="why">The reason, with the limit or setting of the broker.</param>
/// <param name="inner">The exception from the broker's client, or null.</param>
public sealed class MessageRefusedException(OutgoingMessage refused, string why, Exception? inner = null)
    : DaybookException(ErrorCode.TooLarge, why, inner)
{
    /// <summary>The rejected message.</summary>
    public OutgoingMessage Refused { get; } = refused;
}

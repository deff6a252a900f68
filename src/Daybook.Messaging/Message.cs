using Daybook.Projections;

namespace Daybook.Messaging;

/// <summary>The key, body and custom headers to publish to a message broker for one event.</summary>
/// <param name="Key">
/// The message key in Kafka and Pulsar. It does not choose the partition: only messages of one stream are sure to stay in order.
/// </param>
/// <param name="Body">The message body.</param>
public sealed record Message(string Key, ReadOnlyMemory<byte> Body)
{
    /// <summary>
    /// Custom headers to publish in addition to Daybook's own. Their names must not begin with <c>daybook-</c>. Default: none.
    /// </summary>
    public IReadOnlyDictionary<string, string> Headers { get; init; } = new Dictionary<string, string>();

    /// <summary>Creates a message with the stored event as its body and the stream's name as its key.</summary>
    public static Message Of(ProjectedEvent projected) => new(projected.Recorded.Stream.Value, projected.Recorded.Data);
}

/// <summary>A message that is ready to publish to a broker, with its id, all its headers and the event that it was created from.</summary>
/// <param name="Id">
/// The message id, which consumers can use to detect duplicates. It stays the same on a retry, and differs for each event and each
/// destination that you register.
/// </param>
/// <param name="Content">The message's key and body.</param>
/// <param name="Headers">All headers to publish: Daybook's own, then the custom ones. Values have no control characters.</param>
/// <param name="Recorded">The stored event that the message was created from.</param>
public sealed record OutgoingMessage(Guid Id, Message Content, IReadOnlyList<KeyValuePair<string, string>> Headers, RecordedEvent Recorded)
{
    /// <summary>Whether it is certain that this message was never sent before. Set only on the first message of a call.</summary>
    internal bool IsFirstAttempt { get; init; }

    /// <summary>Rises with the events of one record.</summary>
    internal int Rank => Recorded.Rank.Value;
}

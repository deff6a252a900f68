using Daybook.Projections;

namespace Daybook.Messaging;

/// <summary>The content to publish for an event.</summary>
/// <param name="Key">The key, for brokers whose messages have one.</param>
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

/// <summary>A message on its way to a broker.</summary>
/// <param name="Id">
/// The message id, for deduplication. It stays the same on a retry, and differs for each event and each <c>AddOutlet</c> registration.
/// </param>
/// <param name="Content">The message's key and body.</param>
/// <param name="Headers">All headers to publish: Daybook's own, then the custom ones. Values have no control characters.</param>
/// <param name="Recorded">The stored event that the message was created from.</param>
public sealed record OutgoingMessage(Guid Id, Message Content, IReadOnlyList<KeyValuePair<string, string>> Headers, RecordedEvent Recorded);

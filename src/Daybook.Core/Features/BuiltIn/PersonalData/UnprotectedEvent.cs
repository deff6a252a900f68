namespace Daybook;

/// <summary>
/// A stored event that contains unencrypted personal data. Erasing the person's key does not remove that data; overwrite it with
/// <c>RedactAsync</c>.
/// </summary>
/// <param name="Stream">The stream of the event.</param>
/// <param name="Version">The event's version in its stream.</param>
/// <param name="Fields">The event's unencrypted personal data fields, ready to pass to a redaction.</param>
public sealed record UnprotectedEvent(StreamId Stream, long Version, IReadOnlyList<RedactedField> Fields);

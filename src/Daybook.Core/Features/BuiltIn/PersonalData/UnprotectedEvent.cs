namespace Daybook;

/// <summary>
/// Identifies a stored event whose personal data is not encrypted, so deleting the person's encryption key does not erase it. Overwrite the
/// data with <c>RedactAsync</c>.
/// </summary>
/// <param name="Stream">The stream that contains the event with unencrypted personal data.</param>
/// <param name="Version">The event's version in its stream.</param>
/// <param name="Fields">
/// The event's fields that hold unencrypted personal data. Use them with <c>RedactAsync</c> to overwrite that data.
/// </param>
public sealed record UnprotectedEvent(StreamId Stream, long Version, IReadOnlyList<RedactedField> Fields);

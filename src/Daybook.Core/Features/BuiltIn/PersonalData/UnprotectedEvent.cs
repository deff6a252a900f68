namespace Daybook;

/// <summary>A stored event that has personal data in plain text. Forgetting its subject does not erase that data; a redaction does.
/// </summary>
/// <param name="Stream">The stream of the event.</param>
/// <param name="Version">Its version in that stream.</param>
/// <param name="Fields">The event's unencrypted personal data fields, ready to pass to a redaction.</param>
public sealed record UnprotectedEvent(StreamId Stream, long Version, IReadOnlyList<RedactedField> Fields);

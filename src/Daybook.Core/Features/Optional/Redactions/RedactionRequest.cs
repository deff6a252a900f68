namespace Daybook;

/// <summary>The fields of stored events that a redaction replaces.</summary>
/// <param name="Stream">
/// The stream that contains the events to redact. If tags put an event in several streams, name any one of them.
/// </param>
/// <param name="Versions">The stream versions of the events to redact.</param>
/// <param name="Fields">The fields to overwrite, with their new values. Each must occur in at least one of the events.</param>
/// <param name="Reason">The reason for the redaction. It is recorded, so it must not contain the values being removed.</param>
public sealed record RedactionRequest(StreamId Stream, IReadOnlyList<long> Versions, IReadOnlyList<RedactedField> Fields, string Reason)
{
    /// <summary>The user to record as responsible for the redaction. Optional.</summary>
    public string? User { get; init; }

    /// <summary>Whether to also replace the matches that the dry run lists in <see cref="RedactionReport.Doubtful"/>. Decide before you
    /// redact: afterwards, the old values are gone and cannot be searched for. Default false.</summary>
    public bool IncludeDoubtful { get; init; }
}

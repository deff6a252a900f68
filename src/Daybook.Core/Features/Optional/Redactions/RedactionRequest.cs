namespace Daybook;

/// <summary>A request to permanently overwrite fields of stored events, for example to remove a secret that was saved by mistake.</summary>
/// <param name="Stream">
/// The stream that contains the events to redact. If an event is stored in several streams, name any one of them.
/// </param>
/// <param name="Versions">The stream versions of the events to redact.</param>
/// <param name="Fields">The fields to overwrite, with their new values. Each must occur in at least one of the events.</param>
/// <param name="Reason">The reason for the redaction. It is recorded, so it must not contain the values being removed.</param>
public sealed record RedactionRequest(StreamId Stream, IReadOnlyList<long> Versions, IReadOnlyList<RedactedField> Fields, string Reason)
{
    /// <summary>The user to record as responsible for the redaction. Optional.</summary>
    public string? User { get; init; }

    /// <summary>
    /// Whether to also overwrite values that match a redacted value but may be unrelated, such as the same text in a scheduled command.
    /// Default false.
    /// </summary>
    /// <remarks>
    /// A dry run lists them in <see cref="RedactionReport.Doubtful"/>. Afterwards the old values cannot be searched for, so a redaction
    /// with such matches is refused unless you set this or <see cref="ExcludeDoubtful"/>.
    /// </remarks>
    public bool IncludeDoubtful { get; init; }

    /// <summary>Whether to leave the matches in <see cref="RedactionReport.Doubtful"/> as they are. Default false.</summary>
    public bool ExcludeDoubtful { get; init; }

    /// <inheritdoc cref="RemovalOptions.Force"/>
    public bool Force { get; init; }
}

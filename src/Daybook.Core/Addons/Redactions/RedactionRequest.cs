namespace Daybook;

/// <summary>The fields of stored events that a redaction replaces.</summary>
/// <param name="Stream">The stream of the events. For a tagged event, any of its streams will do.</param>
/// <param name="Versions">The versions of the events in that stream.</param>
/// <param name="Fields">The fields. Each must occur in at least one of the events.</param>
/// <param name="Reason">Why they are replaced. It is recorded, so it must not quote them.</param>
public sealed record RedactionRequest(StreamId Stream, IReadOnlyList<long> Versions, IReadOnlyList<RedactedField> Fields, string Reason)
{
    /// <summary>Who is responsible, for the record; null for nobody.</summary>
    public string? User { get; init; }
}

/// <summary>A field of an event's JSON body, and its new value.</summary>
/// <param name="Path">Names separated by dots, in any case, such as <c>card.number</c> or <c>lines.0.note</c>. A <c>*</c> stands for every
/// member or element, and an object or array for all values in it. Use a JSON Pointer if a name contains a dot.</param>
/// <param name="Replacement">The new text of a string, or the JSON for a number or Boolean. If it is null, the new value is
/// <c>[redacted]</c>, <c>0</c> or <c>false</c>.</param>
public sealed record RedactedField(string Path, string? Replacement = null);

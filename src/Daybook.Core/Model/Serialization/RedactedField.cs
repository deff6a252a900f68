namespace Daybook;

/// <summary>A field of an event's JSON body, and its new value.</summary>
/// <remarks>
/// In a path, <c>*</c> stands for every member or element, and an object or array for all values in it. Use a JSON Pointer if a name
/// contains a dot.
/// </remarks>
/// <param name="Path">The path to the field, with names separated by dots, such as <c>card.number</c> or <c>lines.0.note</c>. Case is
/// ignored.</param>
/// <param name="Replacement">The new text of a string, or the JSON for a number or Boolean. If it is null, the new value is
/// <c>[redacted]</c>, <c>0</c> or <c>false</c>.</param>
public sealed record RedactedField(string Path, string? Replacement = null);

namespace Daybook;

/// <summary>Names a JSON field to overwrite when you redact a stored event, and the value to put in its place.</summary>
/// <remarks>
/// In a path, <c>*</c> stands for every member or element, and an object or array for all values in it. Use a JSON Pointer if a name
/// contains a dot. <c>$headers.NAME</c> names a header of the event's command, and <c>$headers.daybook.user</c> its user.
/// </remarks>
/// <param name="Path">The path to the field, with names separated by dots, such as <c>card.number</c> or <c>lines.0.note</c>. Case is
/// ignored.</param>
/// <param name="Replacement">
/// The value that replaces the redacted one, such as <c>hidden</c>, <c>42</c> or <c>true</c>. Default null: strings become
/// <c>[redacted]</c>, numbers <c>0</c> and Booleans <c>false</c>.
/// </param>
public sealed record RedactedField(string Path, string? Replacement = null);

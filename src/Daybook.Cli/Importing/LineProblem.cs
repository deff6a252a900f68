using System.Text.Json;

namespace Daybook.Cli.Importing;

/// <summary>Explains why a line of an <see cref="ExportFile"/> cannot be read as an event.</summary>
internal static class LineProblem
{
    /// <param name="error">The error of the reader, or with a path, of the serializer.</param>
    /// <param name="member">The member that the reader was in; null for none.</param>
    /// <param name="line">The line.</param>
    public static string Of(JsonException error, string? member, ReadOnlySpan<byte> line)
    {
        if (error.Path is ['$', '.', .. var path])
            return $"\"{path}\" must be {FormOf(path)}.";
        var isDocument = line.TrimStart(" \t"u8) is [(byte)'[', ..] or [(byte)'{'];
        return $"Invalid JSON{(member is null ? "" : $" in \"{member}\"")}. Each line must be one event, as 'daybook export' writes it." +
            (isDocument ? " Convert an array with \"jq -c '.[]'\", and indented events with \"jq -c .\"." : "");
    }

    private static string FormOf(string member) => member.ToUpperInvariant() switch
    {
        "VERSION" or "PARTITION" or "OFFSET" or "TRANSACTIONEVENTS" => "a whole number without a point, such as 1",
        "COMMANDID" => "a GUID with hyphens, such as \"0b9f3a52-7c1e-4f0a-9d55-3f6d1b1f7a10\"",
        _ => "of the type and form that 'daybook export' writes",
    };
}

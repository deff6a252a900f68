using System.Globalization;
using System.Text;
using System.Text.Json;
using Daybook.Core.Operations;
using Daybook.Terminals;

namespace Daybook.Cli.Events;

/// <summary>The body of an event as the tool shows and searches it.</summary>
internal static class BodyText
{
    /// <summary>The body on one line; the length of one that is no text.</summary>
    public static string Of(ReadOnlySpan<byte> body) =>
        OneLine(body) ?? string.Create(CultureInfo.InvariantCulture, $"({body.Length:N0} bytes)");

    /// <summary>Whether a text is in the stored bytes, in a form in which the tool prints them, or in a name or string of their JSON.
    /// Base64 must match as a whole, because any short text occurs in it by chance.</summary>
    public static bool Contains(ReadOnlySpan<byte> body, string text)
    {
        if (body.IndexOf(Encoding.UTF8.GetBytes(text)) >= 0
            || (text.Length == (body.Length + 2) / 3 * 4 && text == Convert.ToBase64String(body)))
            return true;
        if (!body.Contains((byte)'\\') && text.All(char.IsLetter))
            return false; // no escape and no change of whitespace can make a word appear
        return IsPrintedIn(OneLine(body), text) || (EventJson.ParseBody(body) is { } json
            && (IsPrintedIn(Encoding.UTF8.GetString(EventJson.Printed(body)), text) || IsInValues(json, text)));
    }

    private static string? OneLine(ReadOnlySpan<byte> body) => Encoding.UTF8.GetString(body).ReplaceLineEndings(" ") is var text
        && (text.AsSpan().ContainsAnyInRange('\0', '\x1f') || text.Contains('\uFFFD', StringComparison.Ordinal)) ? null : text;

    private static bool IsPrintedIn(string? printed, string text) =>
        printed is not null && TerminalText.Escape(printed).Contains(text, StringComparison.Ordinal);

    private static bool IsInValues(JsonElement json, string text) => json.ValueKind switch
    {
        JsonValueKind.String => json.GetString()!.Contains(text, StringComparison.Ordinal),
        JsonValueKind.Array => json.EnumerateArray().Any(item => IsInValues(item, text)),
        JsonValueKind.Object => json.EnumerateObject()
            .Any(member => member.Name.Contains(text, StringComparison.Ordinal) || IsInValues(member.Value, text)),
        _ => false,
    };
}

using System.Globalization;

namespace Bank.Input;

/// <summary>
/// The rules for names and descriptions in requests and imported files. Each method returns what is wrong, or null. Stored events are
/// never checked: they were valid when they were recorded.
/// </summary>
internal static class TextRules
{
    /// <summary>Checks the form that every account name has.</summary>
    public static string? OfAccount(string? name) => OfName(name, "an account name", 150)
        ?? (name!.StartsWith("@tenant:", StringComparison.Ordinal) ? "an account name must not begin with '@tenant:'" : null);

    /// <summary>Checks the form that every currency has.</summary>
    public static string? OfCurrency(string? code) => OfName(code, "a currency", 32);

    /// <summary>Checks the name of an account that does not exist yet. HTTP clients remove <c>.</c> and <c>..</c> from paths.</summary>
    public static string? OfNewAccount(string name) => OfNewName(name, "an account name")
        ?? (name.Split('/').FirstOrDefault(part => part is "." or "..") is { } dots
            ? $"an account name must not contain '{dots}' by itself or between slashes; it was '{name}'"
            : null);

    /// <summary>Checks a currency that an account does not hold yet.</summary>
    public static string? OfNewCurrency(string code) => OfNewName(code, "a currency");

    /// <summary>Checks that a text of any length, possibly of several lines, can be stored unchanged.</summary>
    public static string? OfText(string text, string noun)
    {
        for (var i = 0; i < text.Length; i++)
        {
            if (char.IsControl(text[i]) && text[i] is not ('\t' or '\r' or '\n'))
                return $"{noun} holds the control character U+{(int)text[i]:X4} at position {i + 1}";
            if (!char.IsSurrogate(text[i]))
                continue;
            if (i + 1 == text.Length || !char.IsSurrogatePair(text[i], text[i + 1]))
                return $"{noun} holds half of a surrogate pair at position {i + 1}";
            i++;
        }
        return null;
    }

    /// <summary>Do not tighten these rules, or existing accounts become unreachable. Add new ones to <see cref="OfNewName"/>.</summary>
    private static string? OfName(string? text, string noun, int maxLength) =>
        string.IsNullOrEmpty(text) ? $"{noun} must not be empty"
        : text.Length > maxLength ? $"{noun} has {text.Length} characters; at most {maxLength} are allowed"
        : text.Any(char.IsControl) ? $"{noun} holds a control character"
        : char.IsWhiteSpace(text[0]) || char.IsWhiteSpace(text[^1]) ? $"{noun} '{text}' begins or ends with a space"
        : OfText(text, noun);

    private static string? OfNewName(string text, string noun) => text.FirstOrDefault(IsInvisible) is not '\0' and var invisible
        ? $"{noun} holds the invisible character U+{(int)invisible:X4}"
        : null;

    /// <summary>Whether two texts that differ in a character may look the same.</summary>
    private static bool IsInvisible(char character) =>
        char.GetUnicodeCategory(character) is UnicodeCategory.Format or UnicodeCategory.LineSeparator or UnicodeCategory.ParagraphSeparator;
}

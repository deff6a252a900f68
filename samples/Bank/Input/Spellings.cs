using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;

namespace Bank.Input;

/// <summary>Finds names that are probably one name spelled in two ways.</summary>
/// <param name="names">All names, each once.</param>
internal sealed partial class Spellings(IReadOnlyCollection<string> names)
{
    private static readonly bool HasIcu = "e\u0301".Normalize() == "\u00E9";

    private readonly ILookup<string, string> _byLetters = names.ToLookup(Letters, StringComparer.OrdinalIgnoreCase);
    private readonly ILookup<string, string> _byForm = names.ToLookup(OneForm, StringComparer.Ordinal);

    /// <summary>Whether <see cref="Composed"/> is right for a text. Without ICU, .NET returns every text unchanged.</summary>
    public static bool CanCompose(string text) =>
        HasIcu || text.All(c => c < '\u0300' || char.GetUnicodeCategory(c) == UnicodeCategory.CurrencySymbol);

    /// <summary>Unicode's form NFC. Characters from U+FFFE on stay as they are: the ids of imported entries depend on that.</summary>
    public static string Composed(string text) =>
        Ascii.IsValid(text) ? text : BasicCharacters().Replace(text, run => run.Value.Normalize());

    /// <summary>A name with composed accents, and with ordinary spaces instead of no-break ones.</summary>
    public static string OneForm(string name) => Composed(name).Replace('\u00A0', ' ').Replace('\u2007', ' ').Replace('\u202F', ' ');

    /// <summary>Another name that differs only in letter case, letter width, dots or spaces; null when there is none.</summary>
    public string? InOtherStyle(string name) => _byLetters[Letters(name)].FirstOrDefault(other => other != name);

    /// <summary>Another name whose accents or spaces are encoded differently; null when there is none.</summary>
    public string? InOtherForm(string name) => _byForm[OneForm(name)].FirstOrDefault(other => other != name);

    /// <summary>ASCII for the full-width forms of East Asian keyboards.</summary>
    public static char Narrow(char c) => c is >= '\uFF01' and <= '\uFF5E' ? (char)(c - '\uFF01' + '!') : c;

    private static string Letters(string name) => string.Concat(name.Select(Narrow).Where(c => c != '.' && !char.IsWhiteSpace(c)));

    [GeneratedRegex(@"[^\p{Cs}\uFFFE\uFFFF]+")]
    private static partial Regex BasicCharacters();
}

namespace Bank.Input;

/// <summary>Finds names that are probably one name spelled in two ways.</summary>
/// <param name="names">All names, each once.</param>
internal sealed class Spellings(IReadOnlyCollection<string> names)
{
    private readonly ILookup<string, string> _byLetters = names.ToLookup(Letters, StringComparer.OrdinalIgnoreCase);
    private readonly ILookup<string, string> _byForm = names.ToLookup(OneForm, StringComparer.Ordinal);

    /// <summary>A name with composed accents, and with ordinary spaces instead of no-break ones.</summary>
    public static string OneForm(string name) =>
        Accents.Composed(name).Replace('\u00A0', ' ').Replace('\u2007', ' ').Replace('\u202F', ' ');

    /// <summary>Another name that differs only in letter case, letter width, dots or spaces; null when there is none.</summary>
    public string? InOtherStyle(string name) => _byLetters[Letters(name)].FirstOrDefault(other => other != name);

    /// <summary>Another name whose accents or spaces are encoded differently; null when there is none.</summary>
    public string? InOtherForm(string name) => _byForm[OneForm(name)].FirstOrDefault(other => other != name);

    /// <summary>Without dots and spaces, and with ASCII for the full-width forms of East Asian keyboards.</summary>
    private static string Letters(string name) => string.Concat(name
        .Select(c => c is >= '\uFF01' and <= '\uFF5E' ? (char)(c - '\uFF01' + '!') : c)
        .Where(c => c != '.' && !char.IsWhiteSpace(c)));
}

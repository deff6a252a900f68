using System.Globalization;

namespace Bank.Input;

/// <summary>Finds names that are probably one name spelled in two ways.</summary>
/// <param name="names">All names, each once.</param>
internal sealed class Spellings(IReadOnlyCollection<string> names)
{
    private readonly ILookup<string, string> _byLetters = names.ToLookup(Letters, StringComparer.OrdinalIgnoreCase);
    private readonly string[] _decomposed = [.. names.Where(name => name.Any(IsCombining))];

    /// <summary>Another name that differs only in letter case, letter width, dots or spaces; null when there is none.</summary>
    public string? InOtherStyle(string name) => _byLetters[Letters(name)].FirstOrDefault(other => other != name);

    /// <summary>Another name whose accents are encoded differently (Unicode's NFC and NFD); null when there is none.</summary>
    public string? InOtherForm(string name) => (name.Any(IsCombining) ? names : _decomposed)
        .FirstOrDefault(other => other != name && LookAlike(name, other));

    /// <summary>Without dots and spaces, and with ASCII for the full-width forms of East Asian keyboards.</summary>
    private static string Letters(string name) => string.Concat(name
        .Select(c => c is >= '\uFF01' and <= '\uFF5E' ? (char)(c - '\uFF01' + '!') : c)
        .Where(c => c != '.' && !char.IsWhiteSpace(c)));

    /// <summary>The Bank runs without ICU, where <see cref="string.Normalize()"/> does nothing. So a letter with combining marks matches
    /// any letter outside ASCII that is written with fewer characters.</summary>
    private static bool LookAlike(ReadOnlySpan<char> left, ReadOnlySpan<char> right)
    {
        while (!left.IsEmpty && !right.IsEmpty)
        {
            var one = left[..StringInfo.GetNextTextElementLength(left)];
            var other = right[..StringInfo.GetNextTextElementLength(right)];
            if (!one.SequenceEqual(other) && !MayDecompose(one, other) && !MayDecompose(other, one))
                return false;
            left = left[one.Length..];
            right = right[other.Length..];
        }
        return left.IsEmpty && right.IsEmpty;
    }

    private static bool MayDecompose(ReadOnlySpan<char> composed, ReadOnlySpan<char> parts) =>
        composed.Length < parts.Length && IsCombining(parts[^1]) && !char.IsAscii(composed[0]) && composed[0] != parts[0];

    /// <summary>Accents, the voicing marks of kana, and the vowels and final consonants of Hangul.</summary>
    private static bool IsCombining(char c) => c is (>= '\u0300' and <= '\u036F') or '\u3099' or '\u309A' or (>= '\u1161' and <= '\u11C2');
}

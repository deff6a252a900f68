using System.Text.RegularExpressions;

namespace Daybook.Core.Model;

/// <summary>Guesses authorization from names, for code that declares nothing (docs/design/command-ids.md#recorded-outcomes). Case and
/// punctuation are ignored.</summary>
internal static partial class AuthorizationWords
{
    private const int LongestPhrase = 3;

    /// <summary>Releases up to 0.2.0 find these anywhere in a name, even across words.</summary>
    private static readonly string[] s_fragments =
    [
        "auth", "forbid", "access", "denied", "permi", "notallowed", "privilege", "role", "admin", "security", "credential", "signedin",
        "loggedin", "login", "anonymous", "revoked", "owner", "notyour", "nouser", "wronguser", "otheruser", "unknownuser",
    ];

    /// <summary>Whether a name plainly says that access is denied.</summary>
    public static bool Deny(string? name) => PhrasesOf(name).Any(Denial().IsMatch);

    /// <summary>Whether a name suggests authorization.</summary>
    public static bool Suggest(string? name) => PhrasesOf(name).Any(phrase => Denial().IsMatch(phrase) || Hint().IsMatch(phrase));

    /// <summary>Whether releases up to 0.2.0 take a name for authorization, although none of its words suggests that.</summary>
    public static bool SuggestedFormerly(string? name)
    {
        var letters = string.Concat((name ?? "").Where(char.IsLetter));
        return Array.Exists(s_fragments, fragment => letters.Contains(fragment, StringComparison.OrdinalIgnoreCase)) && !Suggest(name);
    }

    /// <summary>Each word, and each run of a few words, in lower case and without separators.</summary>
    private static IEnumerable<string> PhrasesOf(string? name)
    {
        string[] words = [.. Word().Matches(name ?? "").Select(word => word.Value.ToLowerInvariant())];
        return from start in Enumerable.Range(0, words.Length)
               from count in Enumerable.Range(1, Math.Min(LongestPhrase, words.Length - start))
               select string.Join("", words, start, count);
    }

    [GeneratedRegex(@"\p{Lu}+(?!\p{Ll})|\p{Lu}?\p{Ll}+")]
    private static partial Regex Word();

    [GeneratedRegex("^(forbidden|(un|not)auth(ori[sz]|enticat)ed|notsignedin|(access|permission)denied|permissions?)$")]
    private static partial Regex Denial();

    [GeneratedRegex(
        "^(o?auth[nz]?|(re|pre)?auth(ori[sz]|entic)[a-z]+|authority|forbids?|access|denied|permits?|(not)?permitted|notallowed" +
        "|(un)?privilege[ds]?|roles?|(super|sys)?admins?|administrat[a-z]+|security|credentials?|(not)?(signed|logged)in|logins?" +
        "|anonymous|revoked|(not)?owner(s|ship)?|notyours?|(no|wrong|(an)?other|unknown)users?)$")]
    private static partial Regex Hint();
}

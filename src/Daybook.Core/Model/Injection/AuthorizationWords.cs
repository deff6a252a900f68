using System.Text.RegularExpressions;

namespace Daybook.Core.Model;

/// <summary>Recognizes authorization in the names of exceptions, and of MediatR behaviors, which may come from a library and so cannot be
/// marked (docs/design/command-ids.md#recorded-outcomes). Case and punctuation are ignored.</summary>
internal static partial class AuthorizationWords
{
    private const int LongestPhrase = 3;

    /// <summary>Whether a name plainly says that access is denied.</summary>
    public static bool Deny(string? name) => PhrasesOf(name).Any(Denial().IsMatch);

    /// <summary>Whether a name suggests authorization.</summary>
    public static bool Suggest(string? name) => PhrasesOf(name).Any(phrase => Denial().IsMatch(phrase) || Hint().IsMatch(phrase));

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

using System.Security;

namespace Daybook;

/// <summary>Recognizes failures of authorization. They are the only ones that a recorded outcome does not overrule (decision 56).</summary>
internal static class AccessDenial
{
    private static readonly string[] s_denials =
        ["forbidden", "unauthorized", "notauthorized", "unauthenticated", "notsignedin", "accessdenied", "permission"];

    /// <summary>Behaviors are where applications authorize, so a hint is enough there.</summary>
    private static readonly string[] s_hints =
    [
        "auth", "forbid", "access", "denied", "permi", "notallowed", "privilege", "role", "admin", "security", "credential", "signedin",
        "loggedin", "login", "anonymous", "revoked", "owner", "notyour", "nouser", "wronguser", "otheruser", "unknownuser",
    ];

    /// <summary>Whether an exception denies access. Applications define their own types for that, so the name of the type counts.</summary>
    public static bool Is(Exception failure) =>
        failure is SecurityException or UnauthorizedAccessException or IAccessError { DeniesAccess: true }
        || Has(failure.GetType().Name, s_denials);

    /// <summary>Whether the name of a behavior, of its exception or of its reason for a rejection suggests authorization.</summary>
    public static bool IsSuggestedBy(string? name) => Has(name, s_hints);

    /// <summary>Case and punctuation are ignored.</summary>
    private static bool Has(string? name, string[] words)
    {
        var letters = string.Concat((name ?? "").Where(char.IsLetter));
        return Array.Exists(words, word => letters.Contains(word, StringComparison.OrdinalIgnoreCase));
    }
}

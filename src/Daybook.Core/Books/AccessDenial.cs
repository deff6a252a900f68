using System.Security;

namespace Daybook;

/// <summary>Recognizes failures of authorization. They are the only ones that a recorded outcome does not overrule (decision 56).</summary>
internal static class AccessDenial
{
    private static readonly string[] s_words =
        ["forbidden", "unauthorized", "notauthorized", "unauthenticated", "notsignedin", "accessdenied"];

    /// <summary>Whether an exception denies access. Applications define their own types for that, so the name of the type counts.</summary>
    public static bool Is(Exception failure) =>
        failure is SecurityException or UnauthorizedAccessException or IAccessError { DeniesAccess: true } || Is(failure.GetType().Name);

    /// <summary>Whether the reason of a rejection denies access. Case and punctuation are ignored.</summary>
    public static bool Is(string? reason)
    {
        var letters = string.Concat((reason ?? "").Where(char.IsLetter));
        return Array.Exists(s_words, word => letters.Contains(word, StringComparison.OrdinalIgnoreCase));
    }
}

/// <summary>An exception that may or may not deny access, such as one that carries an HTTP status.</summary>
internal interface IAccessError
{
    bool DeniesAccess { get; }
}

using System.Security.Cryptography;
using System.Text;
using Daybook.Core.Model;

namespace Daybook.Core.Features;

/// <summary>The keys of claims that are hashes. The layout is in docs/internals/journal-format.md.</summary>
internal static class ClaimNames
{
    /// <summary>Begins a hash that needs the key store.</summary>
    public const char Keyed = '#';

    /// <summary>Begins a hash of the plain name.</summary>
    public const char Hashed = '=';

    /// <summary>Begins a link in the chain of a claim that is not keyed.</summary>
    public const char Link = '~';

    /// <summary>The length of a hash.</summary>
    public const int Digits = 32;

    public static string HashOf(StreamId claim) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(claim.Value)), 0, Digits / 2);

    /// <summary>The character that begins the key of a claim, if that is a hash; null if the claim is named by its value.</summary>
    public static char? MarkOf(StreamId claim, string category, ReservedKeys reserved) =>
        claim.Value[(category.Length + 1 + reserved.ScopeOf(claim).Prefix.Length)..]
            is [(Keyed or Hashed or Link) and var mark, .. { Length: Digits } hash] && hash.All(char.IsAsciiHexDigitLower) ? mark : null;
}

using System.Globalization;

namespace Daybook;

/// <summary>
/// What a command's record keeps of the HTTP request that it was built from. A repeated request is recognized by it even if its command
/// differs, and gets the first address.
/// </summary>
/// <param name="Hash">The hash of the request's body, address and user; 0 if it may not be kept, which matches no request.</param>
/// <param name="Address">The address of what the command creates; null for none.</param>
internal sealed record RequestReceipt(uint Hash, string? Address)
{
    /// <summary>The length of the hashes at the start of <see cref="Text"/>.</summary>
    public const int HashLength = 16;

    /// <summary>Stands for a receipt that was erased, or could not be encrypted.</summary>
    public static RequestReceipt Blank { get; } = new(0, null);

    /// <summary>The hash of the headers and claims that the route has read; 0 for none.</summary>
    public uint Context { get; init; }

    public RequestPrivacy Privacy { get; init; }

    /// <summary>The stored form, before any encryption.</summary>
    public string Text => string.Create(CultureInfo.InvariantCulture, $"{Hash:x8}{Context:x8}{Address}");

    /// <summary>Reads <see cref="Text"/>. Any other text gives <see cref="Blank"/>.</summary>
    public static RequestReceipt Parse(string text) => text.Length >= HashLength
        && ulong.TryParse(text.AsSpan(0, HashLength), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var hashes)
            ? new((uint)(hashes >> 32), text.AsSpan(HashLength).IsWhiteSpace() ? null : text[HashLength..]) { Context = (uint)hashes }
            : Blank;

    /// <summary>Whether a recorded receipt is that of the same request. A route may refuse one before it reads its context.</summary>
    public bool Matches(string? recorded) =>
        Hash != 0 && recorded is not null && Parse(recorded) is var first && first.Hash == Hash
        && (Context == 0 || first.Context == Context);

    /// <summary>Whether a recorded receipt that does not match may still be that of the same request.</summary>
    public bool MayMatch(string? recorded) => recorded is not null && Parse(recorded).Hash is var first && (first == 0 || first == Hash);
}

/// <summary>Whether the hashes of a request may cover personal data. The numbers cross the network.</summary>
internal enum RequestPrivacy : byte
{
    None = 0,

    /// <summary>The types of its body and command do not show all their members.</summary>
    Unknown = 1,

    /// <summary>Its body or command has a marked member.</summary>
    Marked = 2,
}

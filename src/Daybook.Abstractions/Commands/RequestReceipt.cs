using System.Globalization;

namespace Daybook;

/// <summary>
/// What a command's record keeps of the HTTP request that it was built from. A repeated request is recognized by it even if its command
/// differs, and gets the first address.
/// </summary>
/// <param name="Hash">The hash of the request; 0 if it may not be kept, which matches no request.</param>
/// <param name="Address">The address of what the command creates; null for none.</param>
internal sealed record RequestReceipt(uint Hash, string? Address)
{
    /// <summary>The length of the hash at the start of <see cref="Text"/>.</summary>
    public const int HashLength = 8;

    /// <summary>Stands for a receipt that was erased, or could not be encrypted.</summary>
    public static RequestReceipt Blank { get; } = new(0, null);

    /// <summary>Whether the request can have personal data, so that the receipt may be stored only encrypted.</summary>
    public bool IsPersonal { get; init; }

    /// <summary>The stored form, before any encryption.</summary>
    public string Text => string.Create(CultureInfo.InvariantCulture, $"{Hash:x8}{Address}");

    /// <summary>Reads <see cref="Text"/>. Any other text, such as an encrypted one, gives <see cref="Blank"/>.</summary>
    public static RequestReceipt Parse(string text) => text.Length >= HashLength
        && uint.TryParse(text.AsSpan(0, HashLength), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var hash)
            ? new(hash, text.AsSpan(HashLength).IsWhiteSpace() ? null : text[HashLength..])
            : Blank;

    /// <summary>Whether a recorded receipt is that of the same request.</summary>
    public bool Matches(string? recorded) => Hash != 0 && recorded is not null && Parse(recorded).Hash == Hash;
}

using System.Buffers.Binary;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text.Json;

namespace Daybook.Core.Features;

/// <summary>A replaced value, without the value itself.</summary>
/// <param name="Member">The name of its field.</param>
/// <param name="IsNumber">False for a string.</param>
/// <param name="Length">The length of its text.</param>
/// <param name="Digest">A salted hash of its text.</param>
/// <param name="Replacement">The JSON that replaces it.</param>
internal sealed record OldValue(string Member, bool IsNumber, int Length, long Digest, string Replacement)
{
    private const int LongText = 8, LongNumber = 12;

    /// <summary>Whether it is too long to occur elsewhere by chance.</summary>
    internal bool IsLong => Length >= (IsNumber ? LongNumber : LongText);
}

/// <summary>Recognizes replaced values where they were copied to, even when the events no longer have them.</summary>
/// <param name="Salt">Makes the hashes useless once the order is deleted.</param>
/// <param name="Values">The values, longest first.</param>
internal sealed record OldValues(Guid Salt, IReadOnlyList<OldValue> Values)
{
    /// <param name="salt">A random value.</param>
    /// <param name="replaced">The values, each with the JSON that replaces it.</param>
    public static OldValues Of(Guid salt, IEnumerable<(JsonToken Token, string Replacement)> replaced) => new(salt,
    [
        .. replaced.Where(each => each.Token is { Token: JsonTokenType.String or JsonTokenType.Number, Text.Length: > 0 })
            .Select(each => new OldValue(each.Token.Member, each.Token.Token == JsonTokenType.Number, each.Token.Text.Length,
                DigestOf(salt, each.Token.Text), each.Replacement))
            .Distinct().OrderByDescending(value => value.Length),
    ]);

    /// <summary>Whether a text contains a long value.</summary>
    public bool AreIn(string? text) => text is not null && Values.Any(value => value.IsLong && IndexOf(value, text, 0) >= 0);

    /// <summary>A text with the long values in it replaced.</summary>
    public string Mask(string text)
    {
        foreach (var value in Values.Where(value => value.IsLong))
        {
            for (var at = IndexOf(value, text, 0); at >= 0;)
            {
                var replacement = JsonValues.TextOf(value.Replacement);
                text = string.Concat(text.AsSpan(0, at), replacement, text.AsSpan(at + value.Length));
                at = IndexOf(value, text, at + replacement.Length);
            }
        }
        return text;
    }

    /// <summary>JSON with the long values in it replaced.</summary>
    /// <param name="json">The JSON.</param>
    /// <param name="alsoShort">Whether to replace a short value too, in a member of the same name.</param>
    /// <param name="below">The name of a member outside of which nothing changes; null for none.</param>
    /// <returns>Null if nothing changes.</returns>
    public byte[]? Mask(ReadOnlySpan<byte> json, bool alsoShort, string? below = null) =>
        Values.Any(value => alsoShort || value.IsLong)
            ? JsonValues.Replace(json, token => below is null || token.Path.Contains(below) ? ReplacementOf(token, alsoShort) : null)
            : null;

    private static long DigestOf(Guid salt, ReadOnlySpan<char> text)
    {
        Span<byte> hash = stackalloc byte[HMACSHA256.HashSizeInBytes];
        HMACSHA256.HashData(MemoryMarshal.AsBytes(new ReadOnlySpan<Guid>(in salt)), MemoryMarshal.AsBytes(text), hash);
        return BinaryPrimitives.ReadInt64LittleEndian(hash);
    }

    private string? ReplacementOf(JsonToken token, bool alsoShort)
    {
        var whole = Values.FirstOrDefault(value => token.Token == (value.IsNumber ? JsonTokenType.Number : JsonTokenType.String)
            && (value.IsLong || (alsoShort && value.Member.Equals(token.Member, StringComparison.OrdinalIgnoreCase)))
            && value.Length == token.Text.Length && IndexOf(value, token.Text, 0) == 0);
        if (whole is not null)
            return whole.Replacement;
        if (token.Token == JsonTokenType.Number) // a card number may be a string in the event and a number elsewhere
            return Values.Any(value => value.IsLong && value.Length == token.Text.Length && IndexOf(value, token.Text, 0) == 0)
                ? "0"
                : null;
        return token.Token is JsonTokenType.String or JsonTokenType.PropertyName && Mask(token.Text) is var masked && masked != token.Text
            ? JsonValues.Quote(masked)
            : null;
    }

    private int IndexOf(OldValue value, string text, int from)
    {
        for (var at = from; at + value.Length <= text.Length; at++)
        {
            if (DigestOf(Salt, text.AsSpan(at, value.Length)) == value.Digest)
                return at;
        }
        return -1;
    }
}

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
    public const int LongText = 8, LongNumber = 12;

    private const uint Factor = 0x9E3779B1;
    private const int HintShift = 24;

    /// <summary>Eight bits of a rolling hash, which save computing the digest at most places of a text. Null in orders of 0.3.0.</summary>
    public int? Hint { get; init; }

    /// <summary>Whether it is long enough to be searched for.</summary>
    internal bool IsLong => Length >= (IsNumber ? LongNumber : LongText);

    public static OldValue Of(Guid salt, JsonToken token, string replacement) =>
        new(token.Member, token.Token == JsonTokenType.Number, token.Text.Length, DigestOf(salt, token.Text), replacement)
        {
            Hint = (int)(RollingHashOf(token.Text) >> HintShift),
        };

    /// <summary>Where the value next occurs in a text; -1 for nowhere.</summary>
    public int IndexIn(string text, int from, Guid salt)
    {
        if (from + Length > text.Length)
            return -1;
        var (hash, weight) = (RollingHashOf(text.AsSpan(from, Length)), 1u);
        for (var i = 0; i < Length; i++)
            weight = unchecked(weight * Factor);
        for (var at = from; ; at++)
        {
            if ((Hint is null || Hint == hash >> HintShift) && DigestOf(salt, text.AsSpan(at, Length)) == Digest)
                return at;
            if (at + Length == text.Length)
                return -1;
            hash = unchecked((hash - (text[at] * weight) + text[at + Length]) * Factor);
        }
    }

    private static uint RollingHashOf(ReadOnlySpan<char> text)
    {
        var hash = 0u;
        foreach (var each in text)
            hash = unchecked((hash + each) * Factor);
        return hash;
    }

    private static long DigestOf(Guid salt, ReadOnlySpan<char> text)
    {
        Span<byte> hash = stackalloc byte[HMACSHA256.HashSizeInBytes];
        HMACSHA256.HashData(MemoryMarshal.AsBytes(new ReadOnlySpan<Guid>(in salt)), MemoryMarshal.AsBytes(text), hash);
        return BinaryPrimitives.ReadInt64LittleEndian(hash);
    }
}

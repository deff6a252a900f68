using System.Security.Cryptography;
using System.Text;

namespace Daybook.Core.Features;

/// <summary>A few bytes that are encrypted by AES-GCM: a byte for the format, a nonce, the tag, the content. The tag also covers where they
/// belong, so that none can stand in for others.</summary>
internal static class SealedData
{
    private const byte Format = 1;
    private const int NonceStart = 1;
    private const int NonceBytes = 12;
    private const int TagStart = NonceStart + NonceBytes;
    private const int TagBytes = 16;
    private const int ContentStart = TagStart + TagBytes;
    private const int NoncesAtOnce = 256;

    [ThreadStatic]
    private static byte[]? t_nonces;

    [ThreadStatic]
    private static int t_used;

    public static byte[] Encrypt(ReadOnlySpan<byte> key, string place, ReadOnlySpan<byte> content)
    {
        var data = new byte[ContentStart + content.Length];
        data[0] = Format;
        var nonce = data.AsSpan(NonceStart, NonceBytes);
        FillNonce(nonce);
        using var aes = new AesGcm(key, TagBytes);
        aes.Encrypt(nonce, content, data.AsSpan(ContentStart), data.AsSpan(TagStart, TagBytes), Encoding.UTF8.GetBytes(place));
        return data;
    }

    /// <summary>Takes the next random bytes. Each call of the generator costs more than the encryption, so it makes many nonces.</summary>
    private static void FillNonce(Span<byte> nonce)
    {
        if (t_nonces is null || t_used == NoncesAtOnce)
            (t_nonces, t_used) = (RandomNumberGenerator.GetBytes(NoncesAtOnce * NonceBytes), 0);
        t_nonces.AsSpan(t_used++ * NonceBytes, NonceBytes).CopyTo(nonce);
    }

    /// <param name="key">The key.</param>
    /// <param name="place">Where the data belong.</param>
    /// <param name="data">The data.</param>
    /// <param name="what">Their name in errors.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.Corrupted"/>: they are not what was encrypted, or with another key.
    /// <see cref="ErrorCode.NewerFormat"/>.</exception>
    public static byte[] Decrypt(ReadOnlySpan<byte> key, string place, ReadOnlySpan<byte> data, string what)
    {
        if (data is [> Format, ..])
            throw new DaybookException(ErrorCode.NewerFormat, $"{what} is in format {data[0]}; this version reads up to {Format}.");
        try
        {
            var content = new byte[data.Length - ContentStart];
            using var aes = new AesGcm(key, TagBytes);
            aes.Decrypt(data.Slice(NonceStart, NonceBytes), data[ContentStart..], data.Slice(TagStart, TagBytes), content,
                Encoding.UTF8.GetBytes(place));
            return content;
        }
        catch (Exception e) when (e is CryptographicException or OverflowException)
        {
            throw new DaybookException(ErrorCode.Corrupted, $"{what} cannot be decrypted: it is damaged, or encrypted with another key.",
                e);
        }
    }
}

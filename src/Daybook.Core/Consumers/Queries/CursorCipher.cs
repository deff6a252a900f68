using System.Buffers.Binary;
using System.Security.Cryptography;

namespace Daybook.Projections.Queries;

/// <summary>
/// Encrypts cursors, so that a client can neither read the values in them nor probe for them with cursors of its own. The nonce is derived
/// from the content, so the same page always has the same cursor. The layout is in docs/internals/journal-format.md.
/// </summary>
internal sealed class CursorCipher(byte[] secret)
{
    private const byte Format = 3;
    private const int NonceBytes = 12;
    private const int TagBytes = 16;
    private const int HeaderBytes = 1 + NonceBytes + TagBytes;

    /// <summary>The content is padded to a multiple of this, which hides the number of digits of a sort value.</summary>
    private const int BlockBytes = 32;

    private readonly byte[] _key = HMACSHA256.HashData(secret, "key"u8);
    private readonly byte[] _nonceKey = HMACSHA256.HashData(secret, "nonce"u8);

    public byte[] Secret => secret;

    public byte[] Encrypt(byte[] content)
    {
        var padded = new byte[(sizeof(int) + content.Length + BlockBytes - 1) / BlockBytes * BlockBytes];
        BinaryPrimitives.WriteInt32LittleEndian(padded, content.Length);
        content.CopyTo(padded, sizeof(int));
        var cursor = new byte[HeaderBytes + padded.Length];
        cursor[0] = Format;
        HMACSHA256.HashData(_nonceKey, padded).AsSpan(0, NonceBytes).CopyTo(cursor.AsSpan(1));
        using var aes = new AesGcm(_key, TagBytes);
        aes.Encrypt(cursor.AsSpan(1, NonceBytes), padded, cursor.AsSpan(HeaderBytes), cursor.AsSpan(1 + NonceBytes, TagBytes));
        return cursor;
    }

    /// <returns>Null if the cursor was not encrypted with this key, or has been changed.</returns>
    public byte[]? Decrypt(byte[] cursor)
    {
        if (cursor is not ([Format, ..] and { Length: >= HeaderBytes + BlockBytes }))
            return null;
        var padded = new byte[cursor.Length - HeaderBytes];
        using var aes = new AesGcm(_key, TagBytes);
        try
        {
            aes.Decrypt(cursor.AsSpan(1, NonceBytes), cursor.AsSpan(HeaderBytes), cursor.AsSpan(1 + NonceBytes, TagBytes), padded);
        }
        catch (AuthenticationTagMismatchException)
        {
            return null;
        }
        return padded.AsSpan(sizeof(int), BinaryPrimitives.ReadInt32LittleEndian(padded)).ToArray();
    }
}

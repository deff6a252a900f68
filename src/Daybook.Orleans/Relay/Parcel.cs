using System.Buffers.Binary;
using System.Security.Cryptography;

namespace Daybook.Orleans.Relay;

internal enum ParcelKind : byte
{
    /// <summary>To whichever replica owns the book.</summary>
    Hello,

    /// <summary>The owner's response to a hello.</summary>
    Welcome,
    Requests,
    Responses,
}

/// <summary>What one replica sends to another through the coordinator. The layout is in docs/internals/journal-format.md.</summary>
/// <param name="Kind">What it is.</param>
/// <param name="Sender">The public key of its sender.</param>
/// <param name="Sealed">Its encrypted frames; empty for a hello or a welcome.</param>
internal readonly record struct Parcel(ParcelKind Kind, byte[] Sender, ReadOnlyMemory<byte> Sealed)
{
    private const byte Format = 1;
    private const int Header = 3;
    private const int Nonce = 12;
    private const int Tag = 16;

    /// <exception cref="DaybookException">It is damaged, or of a later format.</exception>
    public static Parcel Parse(byte[] bytes) => bytes switch
    {
        [> Format, ..] => throw new DaybookException(ErrorCode.NewerFormat, $"It has format {bytes[0]}; this version reads {Format}."),
        [Format, <= (byte)ParcelKind.Responses and var kind, var length, ..] when bytes.Length >= Header + length =>
            new((ParcelKind)kind, bytes[Header..(Header + length)], bytes.AsMemory(Header + length)),
        _ => throw Damaged(),
    };

    public static Parcel Seal(ParcelKind kind, byte[] sender, IReadOnlyList<byte[]> frames, byte[] key)
    {
        var bytes = new byte[Nonce + Tag + frames.Sum(frame => sizeof(int) + frame.Length)];
        var body = bytes.AsSpan(Nonce + Tag);
        var rest = body;
        foreach (var frame in frames)
        {
            BinaryPrimitives.WriteInt32LittleEndian(rest, frame.Length);
            frame.CopyTo(rest[sizeof(int)..]);
            rest = rest[(sizeof(int) + frame.Length)..];
        }
        RandomNumberGenerator.Fill(bytes.AsSpan(0, Nonce));
        using var cipher = new AesGcm(key, Tag);
        cipher.Encrypt(bytes.AsSpan(0, Nonce), body, body, bytes.AsSpan(Nonce, Tag), [(byte)kind]);
        return new Parcel(kind, sender, bytes);
    }

    public byte[] ToBytes() => [Format, (byte)Kind, (byte)Sender.Length, .. Sender, .. Sealed.Span];

    /// <exception cref="DaybookException">It is damaged, or was sealed with another key.</exception>
    public List<byte[]> Open(byte[] key)
    {
        var body = Decrypt(key).AsSpan();
        var frames = new List<byte[]>();
        while (!body.IsEmpty)
        {
            var length = body.Length < sizeof(int) ? -1 : BinaryPrimitives.ReadInt32LittleEndian(body);
            if (length < 0 || length > body.Length - sizeof(int))
                throw Damaged();
            frames.Add(body.Slice(sizeof(int), length).ToArray());
            body = body[(sizeof(int) + length)..];
        }
        return frames;
    }

    private static DaybookException Damaged(Exception? inner = null) => new(ErrorCode.Corrupted, "It is damaged.", inner);

    private byte[] Decrypt(byte[] key)
    {
        var bytes = Sealed.Span;
        var body = bytes.Length >= Nonce + Tag ? new byte[bytes.Length - Nonce - Tag] : throw Damaged();
        try
        {
            using var cipher = new AesGcm(key, Tag);
            cipher.Decrypt(bytes[..Nonce], bytes[(Nonce + Tag)..], bytes.Slice(Nonce, Tag), body, [(byte)Kind]);
            return body;
        }
        catch (CryptographicException e)
        {
            throw Damaged(e);
        }
    }
}

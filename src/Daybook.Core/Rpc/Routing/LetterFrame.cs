using Daybook.Coordination;
using Daybook.Core.Common;
using Daybook.Core.Partition;

namespace Daybook.Core.Rpc;

/// <summary>One call between processes: the sender's claims, and letters. The layout is in docs/internals/journal-format.md.</summary>
/// <param name="Claims">The partitions of the sender when the frame left.</param>
/// <param name="Letters">In the order in which they were sent.</param>
internal readonly record struct LetterFrame(Claims Claims, Letter[] Letters)
{
    private const byte Format = 1;

    /// <summary>In place of the format: the error about a frame that could not be read. Every release must read this form.</summary>
    private const byte Refusal = 0;

    private const int LeastLetterBytes = 3;

    /// <summary>The sender's sequence number, which travels as a last letter; the default value for none.</summary>
    public SequenceNumber Clock { get; init; }

    /// <exception cref="DaybookException"><see cref="ErrorCode.NewerFormat"/> or <see cref="ErrorCode.Corrupted"/>.</exception>
    public static LetterFrame Read(ReadOnlySpan<byte> frame)
    {
        var decoder = new RecordDecoder(frame);
        if (decoder.ReadByte() is var format and not Format)
            throw new DaybookException(ErrorCode.NewerFormat,
                $"A frame between processes has format {format}, and Daybook {BookLevels.Newest} reads formats up to {Format}. " +
                "Upgrade every process and client to the level of the book.");
        var claims = new Claims(decoder.ReadBytes().ToArray());
        var letters = new Letter[decoder.ReadCountOf(LeastLetterBytes)];
        for (var i = 0; i < letters.Length; i++)
        {
            letters[i] = new Letter((LetterKind)decoder.ReadByte(), decoder.ReadVarint(), decoder.ReadBytes().ToArray());
            if (letters[i].Kind is < LetterKind.Request or > LetterKind.Notice)
                throw Damaged($"it has a letter of kind {(byte)letters[i].Kind}");
        }
        if (!decoder.AtEnd)
            throw Damaged("it is longer than its content");
        return letters is [.., { IsClock: true } clock] ? new(claims, letters[..^1]) { Clock = clock.ToClock() } : new(claims, letters);
    }

    public static bool IsRefusal(ReadOnlySpan<byte> frame) => frame is [Refusal, ..];

    public static byte[] RefusalFor(DaybookException why) => [Refusal, .. ResponseError.ToBytes(why)];

    /// <exception cref="DaybookException"><see cref="ErrorCode.Corrupted"/>.</exception>
    public static DaybookException ReadRefusal(ReadOnlySpan<byte> frame) =>
        ResponseError.Of(frame[1..]) ?? throw Damaged("its error is missing");

    public byte[] ToBytes()
    {
        var encoder = EncoderPool.Take();
        encoder.WriteByte(Format);
        encoder.WriteBytes(Claims.Bits);
        encoder.WriteVarint(Letters.Length + (Clock.IsStored ? 1 : 0));
        foreach (var (kind, number, bytes) in Clock.IsStored ? Letters.Append(Letter.Clock(Clock)) : Letters)
        {
            encoder.WriteByte((byte)kind);
            encoder.WriteVarint(number);
            encoder.WriteBytes(bytes);
        }
        var frame = encoder.WrittenSpan.ToArray();
        EncoderPool.Return(encoder);
        return frame;
    }

    private static DaybookException Damaged(string what) => new(ErrorCode.Corrupted, $"A frame between processes cannot be read: {what}.");
}

/// <summary>A response that is an error.</summary>
internal static class ResponseError
{
    /// <returns>Null if the request succeeded.</returns>
    public static DaybookException? Of(ReadOnlySpan<byte> response)
    {
        var decoder = new RecordDecoder(response);
        return MessageBodies.ReadError(ref decoder);
    }

    public static byte[] ToBytes(DaybookException error)
    {
        using var encoder = new RecordEncoder();
        MessageBodies.WriteError(encoder, error);
        return encoder.WrittenSpan.ToArray();
    }
}

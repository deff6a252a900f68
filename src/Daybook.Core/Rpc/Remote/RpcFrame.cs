using Daybook.Core.Common;

namespace Daybook.Core.Rpc;

/// <summary>What stands before each request: the format, a ticket if it has one, the id of the book, the kind.</summary>
internal static class RpcFrame
{
    public const byte Format = 2;

    /// <summary>The format of a request with a ticket. Unless its response is an error, it begins with whether the work is done.</summary>
    public const byte TicketFormat = 3;

    private const int TicketBytes = 16;
    private const int BookBytes = 16;

    public static bool IsWrite(ReadOnlySpan<byte> frame) => frame is [Format, ..] && KindOf(frame) == RpcKind.Write;

    /// <summary>Whether a request is repeated even in an idle book, where its response comes only when the owner's wait ends.</summary>
    public static bool IsIdlePoll(ReadOnlySpan<byte> frame) => KindOf(frame) == RpcKind.OwnerSteps;

    /// <returns>Null if the frame is too short, or has an unknown format.</returns>
    public static RpcKind? KindOf(ReadOnlySpan<byte> frame)
    {
        var at = frame is [TicketFormat, ..] ? 1 + TicketBytes + BookBytes : 1 + BookBytes;
        return frame.Length > at && frame[0] is Format or TicketFormat ? (RpcKind)frame[at] : null;
    }

    /// <returns>Null for a frame without a ticket.</returns>
    public static Guid? TicketOf(ReadOnlySpan<byte> frame) =>
        frame.Length > TicketBytes && frame[0] == TicketFormat ? new RecordDecoder(frame[1..]).ReadGuid() : null;

    public static byte[] Of(RpcRequest request, Guid book, Guid? ticket = null)
    {
        var encoder = EncoderPool.Take();
        try
        {
            encoder.WriteByte(ticket is null ? Format : TicketFormat);
            if (ticket is { } given)
                encoder.WriteGuid(given);
            encoder.WriteGuid(book);
            encoder.WriteByte((byte)request.Kind);
            request.Write(encoder);
            return encoder.WrittenSpan.ToArray();
        }
        finally
        {
            EncoderPool.Return(encoder);
        }
    }
}

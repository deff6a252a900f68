using Daybook.Core.Common;

namespace Daybook.Core.Log;

/// <summary>Kind <see cref="RecordKind.Rejected"/>: a command that its handler refused.</summary>
internal readonly ref struct RejectedRecord
{
    private readonly RecordDecoder _reason;

    private RejectedRecord(RecordedCommand command, RecordDecoder reason)
    {
        Command = command;
        _reason = reason;
    }

    public RecordedCommand Command { get; }

    public static void Write(RecordEncoder encoder, in CommandHeader header, string reason, string? detail)
    {
        header.Write(encoder);
        encoder.WriteText(reason);
        encoder.WriteByte(detail is null ? (byte)0 : (byte)1);
        if (detail is not null)
            encoder.WriteText(detail);
    }

    public static RejectedRecord Read(ReadOnlySpan<byte> body)
    {
        var decoder = new RecordDecoder(body);
        return new RejectedRecord(RecordedCommand.Read(ref decoder), decoder);
    }

    public Outcome.Rejected Outcome()
    {
        var decoder = _reason;
        return new Outcome.Rejected(Command.Id, decoder.ReadText(), decoder.ReadByte() == 1 ? decoder.ReadText() : null);
    }
}

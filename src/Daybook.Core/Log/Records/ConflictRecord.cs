using Daybook.Core.Common;

namespace Daybook.Core.Log;

/// <summary>Kind <see cref="RecordKind.Conflict"/>: a command that found its stream at another version than expected.</summary>
internal readonly ref struct ConflictRecord
{
    private readonly RecordDecoder _stream;

    private ConflictRecord(RecordedCommand command, RecordDecoder stream)
    {
        Command = command;
        _stream = stream;
    }

    public RecordedCommand Command { get; }

    public static void Write(RecordEncoder encoder, in CommandHeader header, string stream, long version)
    {
        header.Write(encoder);
        encoder.WriteText(stream);
        encoder.WriteVarint(version);
    }

    public static ConflictRecord Read(ReadOnlySpan<byte> body)
    {
        var decoder = new RecordDecoder(body);
        return new ConflictRecord(RecordedCommand.Read(ref decoder), decoder);
    }

    public Outcome.Conflict Outcome()
    {
        var decoder = _stream;
        return new Outcome.Conflict(Command.Id, decoder.ReadStream(), new StreamVersion(decoder.ReadVarint()));
    }
}

using Daybook.Core.Common;
using Daybook.Core.Log;
using Daybook.Core.Rpc;

namespace Daybook.Core.Features;

/// <summary>The bytes of <see cref="LoggedCommand"/>s in a response.</summary>
internal static class SentRecords
{
    private const int LeastBytes = 30;

    public static void Write(RecordEncoder encoder, IReadOnlyList<LoggedCommand> commands)
    {
        encoder.WriteList(commands, static (encoder, command) => Write(encoder, command));
    }

    public static LoggedCommand[] Read(ref RecordDecoder decoder)
    {
        var commands = new LoggedCommand[decoder.ReadCountOf(LeastBytes)];
        for (var i = 0; i < commands.Length; i++)
        {
            var position = SentOutcome.ReadPosition(ref decoder);
            var header = CommandHeader.Read(ref decoder);
            commands[i] = new LoggedCommand(position, header, SentOutcome.Read(ref decoder, header.CommandId))
            {
                Transaction = decoder.ReadByte() == 1 ? decoder.ReadTransaction() : null,
                Participants = Participants.Read(ref decoder).ToArray(),
                LacksStreams = decoder.ReadByte() == 1,
                Streams = ReadStreams(ref decoder),
                Events = ReadEvents(ref decoder),
            };
        }
        return commands;
    }

    public static void WriteFlag(RecordEncoder encoder, bool flag) => encoder.WriteByte(flag ? (byte)1 : (byte)0);

    private static void Write(RecordEncoder encoder, LoggedCommand command)
    {
        encoder.WriteVarint(command.Position.Partition.Value);
        encoder.WriteVarint(command.Position.Offset.Value);
        command.Header.Write(encoder);
        SentOutcome.Write(encoder, command.Outcome);
        WriteFlag(encoder, command.Transaction.HasValue);
        if (command.Transaction is { } transaction)
            encoder.WriteTransaction(transaction);
        Participants.Write(encoder, command.Participants);
        WriteFlag(encoder, command.LacksStreams);
        encoder.WriteList(command.Streams, static (encoder, stream) => encoder.WriteText(stream.Value));
        encoder.WriteVarint(command.Events.Length);
        foreach (var each in command.Events)
        {
            encoder.WriteText(each.Stream.Value);
            encoder.WriteVarint(each.Version);
            encoder.WriteText(each.Type);
            encoder.WriteBytes(each.Timer);
        }
    }

    private static StreamId[] ReadStreams(ref RecordDecoder decoder) =>
        decoder.ReadList(2, (ref decoder) => decoder.ReadStream());

    private static LoggedEvent[] ReadEvents(ref RecordDecoder decoder) =>
        decoder.ReadList(5, (ref decoder) =>
            new LoggedEvent(decoder.ReadStream(), decoder.ReadVarint(), decoder.ReadText(), decoder.ReadBytes().ToArray()));
}

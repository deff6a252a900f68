using Daybook.Core.Common;

namespace Daybook.Core.Log;

/// <summary>Kind <see cref="RecordKind.Decision"/>: the commit of a transaction, with the coordinator's own events.</summary>
internal readonly ref struct DecisionRecord
{
    private DecisionRecord(TransactionId transaction, Participants participants, EventsRecord own)
    {
        Transaction = transaction;
        Participants = participants;
        Own = own;
    }

    public TransactionId Transaction { get; }

    /// <summary>The participants that got events.</summary>
    public Participants Participants { get; }

    /// <summary>The command and the coordinator's part of it, as a command of one partition has it.</summary>
    public EventsRecord Own { get; }

    /// <summary>Writes everything before the groups, which the caller writes.</summary>
    public static void Write(
        RecordEncoder encoder, TransactionId transaction, ReadOnlySpan<PartitionId> participants, in CommandHeader header,
        long resultVersion, int groups)
    {
        encoder.WriteTransaction(transaction);
        Participants.Write(encoder, participants);
        EventsRecord.Write(encoder, header, resultVersion, groups);
    }

    /// <summary>The same with the header of another record.</summary>
    public static void Write(
        RecordEncoder encoder, TransactionId transaction, ReadOnlySpan<PartitionId> participants, RecordedCommand command,
        long resultVersion, int groups)
    {
        encoder.WriteTransaction(transaction);
        Participants.Write(encoder, participants);
        EventsRecord.Write(encoder, command, resultVersion, groups);
    }

    public static DecisionRecord Read(ReadOnlySpan<byte> body)
    {
        var decoder = new RecordDecoder(body);
        return new DecisionRecord(decoder.ReadTransaction(), Participants.Read(ref decoder), EventsRecord.Read(ref decoder));
    }
}

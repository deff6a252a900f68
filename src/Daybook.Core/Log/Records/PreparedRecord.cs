using Daybook.Core.Common;

namespace Daybook.Core.Log;

/// <summary>Kind <see cref="RecordKind.Prepared"/>: a participant's yes, with its events of a transaction.</summary>
internal readonly ref struct PreparedRecord
{
    private PreparedRecord(TransactionId transaction, RecordedCommand command, EventGroups groups)
    {
        Transaction = transaction;
        Command = command;
        Groups = groups;
    }

    public TransactionId Transaction { get; }

    public RecordedCommand Command { get; }

    public EventGroups Groups { get; }

    /// <summary>Writes everything before the groups, which the caller writes.</summary>
    public static void Write(RecordEncoder encoder, TransactionId transaction, in CommandHeader header, int groups)
    {
        encoder.WriteTransaction(transaction);
        header.Write(encoder);
        encoder.WriteVarint(groups);
    }

    /// <summary>The same with the header of another record.</summary>
    public static void Write(RecordEncoder encoder, TransactionId transaction, RecordedCommand command, int groups)
    {
        encoder.WriteTransaction(transaction);
        encoder.WriteRaw(command.Bytes);
        encoder.WriteVarint(groups);
    }

    public static PreparedRecord Read(ReadOnlySpan<byte> body)
    {
        var decoder = new RecordDecoder(body);
        return new PreparedRecord(decoder.ReadTransaction(), RecordedCommand.Read(ref decoder), EventGroups.Read(ref decoder));
    }
}

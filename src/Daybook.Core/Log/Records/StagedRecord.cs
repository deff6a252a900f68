using Daybook.Core.Common;

namespace Daybook.Core.Log;

/// <summary>
/// Kind <see cref="RecordKind.Staged"/>: the coordinator's part of a transaction, written together with the prepared records. The
/// transaction is committed once each participant that the header names has durably prepared in the epoch that it names. Format 3.
/// </summary>
internal readonly ref struct StagedRecord
{
    private StagedRecord(TransactionId transaction, EventsRecord own)
    {
        Transaction = transaction;
        Own = own;
    }

    public TransactionId Transaction { get; }

    /// <summary>The command and the coordinator's part of it, as a command of one partition has it.</summary>
    public EventsRecord Own { get; }

    /// <summary>Writes everything before the groups, which the caller writes.</summary>
    /// <param name="encoder">The record.</param>
    /// <param name="transaction">The transaction.</param>
    /// <param name="header">The command, with the participants.</param>
    /// <param name="resultVersion">The version reported to the client.</param>
    /// <param name="groups">How many groups follow.</param>
    public static void Write(RecordEncoder encoder, TransactionId transaction, in CommandHeader header, long resultVersion, int groups)
    {
        encoder.Require(format: 3);
        encoder.WriteTransaction(transaction);
        EventsRecord.Write(encoder, header, resultVersion, groups);
    }

    public static StagedRecord Read(ReadOnlySpan<byte> body)
    {
        var decoder = new RecordDecoder(body);
        return new StagedRecord(decoder.ReadTransaction(), EventsRecord.Read(ref decoder));
    }
}

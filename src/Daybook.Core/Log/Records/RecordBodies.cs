using Daybook.Core.Common;

namespace Daybook.Core.Log;

/// <summary>Writes the bodies that <see cref="JournalRecord"/> reads. Where event groups follow, the caller writes them.</summary>
internal static class RecordBodies
{
    public static void WriteRejected(RecordEncoder encoder, in CommandHeader header, string reason, string? detail)
    {
        header.Write(encoder);
        encoder.WriteText(reason);
        encoder.WriteOptionalText(detail);
    }

    public static void WriteConflict(RecordEncoder encoder, in CommandHeader header, string stream, long version)
    {
        header.Write(encoder);
        encoder.WriteText(stream);
        encoder.WriteVarint(version);
    }

    public static void WritePrepared(RecordEncoder encoder, TransactionId transaction, in CommandHeader header, int groups)
    {
        encoder.WriteTransaction(transaction);
        header.Write(encoder);
        encoder.WriteVarint(groups);
    }

    /// <summary>The same with the header of another record.</summary>
    public static void WritePrepared(RecordEncoder encoder, TransactionId transaction, RecordedCommand command, int groups)
    {
        encoder.WriteTransaction(transaction);
        encoder.WriteRaw(command.Bytes);
        encoder.WriteVarint(groups);
    }

    /// <summary>Begins a decision. The coordinator's own part follows, as an <see cref="EventsRecord"/>.</summary>
    public static void BeginDecision(RecordEncoder encoder, TransactionId transaction, ReadOnlySpan<PartitionId> participants)
    {
        encoder.WriteTransaction(transaction);
        Participants.Write(encoder, participants);
    }

    public static void WriteResolved(RecordEncoder encoder, TransactionId transaction, bool committed, Location preparedAt)
    {
        encoder.WriteTransaction(transaction);
        encoder.WriteByte(committed ? (byte)1 : (byte)0);
        encoder.WriteLocation(preparedAt);
    }

    /// <summary>Continues the commit of a <see cref="PreparedTransaction.IsFollower">follower</see>. Call it for each group of the
    /// prepared record, in order, with the last record of that group's stream.</summary>
    public static void WritePrevious(RecordEncoder encoder, Location previous)
    {
        encoder.Require(EntryFeatures.Batches);
        encoder.WriteLocation(previous);
    }

    /// <summary>Ends one transaction or more.</summary>
    public static void WriteEnd(RecordEncoder encoder, params ReadOnlySpan<TransactionId> transactions)
    {
        if (transactions.Length > 1)
            encoder.Require(EntryFeatures.Batches);
        foreach (var transaction in transactions)
            encoder.WriteTransaction(transaction);
    }
}

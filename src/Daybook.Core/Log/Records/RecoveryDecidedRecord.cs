using Daybook.Core.Common;

namespace Daybook.Core.Log;

/// <summary>Kind <see cref="RecordKind.RecoveryDecided"/>: a transaction that this partition decided to commit.</summary>
/// <param name="Transaction">The transaction.</param>
/// <param name="Participants">The participants that have not durably resolved it.</param>
internal readonly record struct RecoveryDecidedRecord(TransactionId Transaction, PartitionId[] Participants)
{
    public void Write(RecordEncoder encoder)
    {
        encoder.WriteTransaction(Transaction);
        Log.Participants.Write(encoder, Participants);
    }

    public static RecoveryDecidedRecord Read(ReadOnlySpan<byte> body)
    {
        var decoder = new RecordDecoder(body);
        return new RecoveryDecidedRecord(decoder.ReadTransaction(), Log.Participants.Read(ref decoder).ToArray());
    }
}

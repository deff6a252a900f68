using Daybook.Core.Common;

namespace Daybook.Core.Log;

/// <summary>Kind <see cref="RecordKind.Resolved"/>: a participant's note of how a transaction ended.</summary>
/// <param name="Transaction">The transaction.</param>
/// <param name="Committed">True for commit.</param>
/// <param name="PreparedAt">Where its events stand.</param>
internal readonly record struct ResolvedRecord(TransactionId Transaction, bool Committed, Location PreparedAt)
{
    public void Write(RecordEncoder encoder)
    {
        encoder.WriteTransaction(Transaction);
        encoder.WriteByte(Committed ? (byte)1 : (byte)0);
        encoder.WriteLocation(PreparedAt);
    }

    public static ResolvedRecord Read(ReadOnlySpan<byte> body)
    {
        var decoder = new RecordDecoder(body);
        return new ResolvedRecord(decoder.ReadTransaction(), decoder.ReadByte() == 1, decoder.ReadLocation());
    }
}

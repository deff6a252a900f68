using Daybook.Core.Common;

namespace Daybook.Core.Log;

/// <summary>Kind <see cref="RecordKind.RecoveryPrepared"/>: a transaction that this partition voted yes for.</summary>
/// <param name="Transaction">The transaction.</param>
/// <param name="At">Its prepared record.</param>
/// <param name="Writes">What it will do to each stream once committed.</param>
internal readonly record struct RecoveryPreparedRecord(TransactionId Transaction, Location At, IReadOnlyList<PreparedWrite> Writes)
{
    private const int LeastWriteBytes = 2;

    public void Write(RecordEncoder encoder)
    {
        encoder.WriteTransaction(Transaction);
        encoder.WriteLocation(At);
        encoder.WriteVarint(Writes.Count);
        foreach (var write in Writes)
        {
            encoder.WriteText(write.Stream.Value);
            encoder.WriteVarint(write.LastVersion);
        }
    }

    public static RecoveryPreparedRecord Read(ReadOnlySpan<byte> body)
    {
        var decoder = new RecordDecoder(body);
        var transaction = decoder.ReadTransaction();
        var at = decoder.ReadLocation();
        var writes = new PreparedWrite[decoder.ReadCountOf(LeastWriteBytes)];
        for (var i = 0; i < writes.Length; i++)
            writes[i] = new PreparedWrite(decoder.ReadStream(), decoder.ReadVarint());
        return new RecoveryPreparedRecord(transaction, at, writes);
    }
}

/// <summary>The effect of a prepared transaction on one stream.</summary>
/// <param name="Stream">The stream.</param>
/// <param name="LastVersion">The version it will have.</param>
internal readonly record struct PreparedWrite(StreamId Stream, long LastVersion);

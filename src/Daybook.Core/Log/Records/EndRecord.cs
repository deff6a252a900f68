using Daybook.Core.Common;

namespace Daybook.Core.Log;

/// <summary>Kind <see cref="RecordKind.End"/>: all participants have durably resolved.</summary>
/// <param name="Transaction">The transaction, which its coordinator may forget.</param>
internal readonly record struct EndRecord(TransactionId Transaction)
{
    public void Write(RecordEncoder encoder) => encoder.WriteTransaction(Transaction);

    public static EndRecord Read(ReadOnlySpan<byte> body) => new(new RecordDecoder(body).ReadTransaction());
}

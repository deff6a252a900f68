using Daybook.Core.Common;

namespace Daybook.Core.Log;

/// <summary>Enumerates the transactions that a record of kind <see cref="RecordKind.End"/> names.</summary>
internal ref struct EndedTransactions(ReadOnlySpan<byte> body)
{
    private RecordDecoder _decoder = new(body);

    public TransactionId Current { get; private set; }

    public readonly EndedTransactions GetEnumerator() => this;

    public bool MoveNext()
    {
        if (_decoder.AtEnd)
            return false;
        Current = _decoder.ReadTransaction();
        return true;
    }
}

using Daybook.Ledgers;

namespace Daybook.Core.Log;

/// <summary>The copy of a ledger that may still be written.</summary>
internal sealed class MirroredLedger(ILedgerWriter writer) : IAsyncDisposable
{
    private bool _isClosed;

    /// <summary>Appends what the copy lacks, and closes it when the ledger is closed.</summary>
    /// <returns>How many bytes were copied.</returns>
    public async ValueTask<long> CatchUpAsync(ILedgerReader from, CancellationToken cancellationToken)
    {
        if (_isClosed)
            return 0;
        // whether it is closed comes first
        var (isClosed, next, last) = (from.IsClosed, writer.LastAddConfirmed.Next, from.LastAddConfirmed);
        var bytes = next <= last ? await writer.AppendAllAsync(from.ReadAsync(next, last, cancellationToken)).ConfigureAwait(false) : 0;
        if (!isClosed)
            return bytes;
        await writer.CloseAsync(cancellationToken).ConfigureAwait(false);
        _isClosed = true;
        return bytes;
    }

    public ValueTask DisposeAsync() => writer.DisposeAsync();
}

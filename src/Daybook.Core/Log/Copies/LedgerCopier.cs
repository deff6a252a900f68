using Daybook.Ledgers;

namespace Daybook.Core.Log;

/// <summary>Writes the copy of a ledger, which may still be growing.</summary>
internal sealed class LedgerCopier(ILedgerWriter writer) : IAsyncDisposable
{
    private const int InFlight = 256;
    private const int BytesInFlight = 4 << 20;

    private bool _isClosed;

    /// <summary>Appends what the copy lacks, and closes it once the ledger is closed.</summary>
    /// <returns>How many bytes were copied.</returns>
    public async ValueTask<long> CatchUpAsync(ILedgerReader from, CancellationToken cancellationToken)
    {
        if (_isClosed)
            return 0;
        var (isClosed, last) = (from.IsClosed, from.LastAddConfirmed); // in this order, or the last entries could be missed
        var bytes = await AppendAsync(from, last, cancellationToken).ConfigureAwait(false);
        if (isClosed)
            await writer.CloseAsync(cancellationToken).ConfigureAwait(false);
        _isClosed = isClosed;
        return bytes;
    }

    /// <summary>Copies the ledger up to an end, and closes the copy.</summary>
    public async ValueTask CopyAsync(ILedgerReader from, LedgerEnd end, CancellationToken cancellationToken)
    {
        await AppendAsync(from, new EntryId(end.Entries - 1), cancellationToken).ConfigureAwait(false);
        if (!end.Rest.IsEmpty)
            await writer.AppendAsync(end.Rest).ConfigureAwait(false);
        await writer.CloseAsync(cancellationToken).ConfigureAwait(false);
    }

    public ValueTask DisposeAsync() => writer.DisposeAsync();

    /// <summary>Appends many entries at a time. None is in flight when it ends, even if it fails.</summary>
    private async ValueTask<long> AppendAsync(ILedgerReader from, EntryId last, CancellationToken cancellationToken)
    {
        var (writing, bytes, next) = (new Queue<(Task Append, long BytesBefore)>(), 0L, writer.LastAddConfirmed.Next);
        if (next > last)
            return 0;
        try
        {
            await foreach (var entry in from.ReadAsync(next, last, cancellationToken).ConfigureAwait(false))
            {
                writing.Enqueue((writer.AppendAsync(entry.Data), bytes));
                bytes += entry.Data.Length;
                while (writing.TryPeek(out var oldest) && (writing.Count == InFlight || bytes - oldest.BytesBefore > BytesInFlight))
                    await writing.Dequeue().Append.ConfigureAwait(false);
            }
        }
        finally
        {
            await Task.WhenAll(writing.Select(each => each.Append)).ConfigureAwait(false);
        }
        return bytes;
    }
}

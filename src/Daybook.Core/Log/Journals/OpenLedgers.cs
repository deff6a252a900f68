using Daybook.Ledgers;

namespace Daybook.Core.Log;

/// <summary>The readers of the ledgers that were used last. There are at most <see cref="Most"/>; the others are let go.
/// Safe for many threads.</summary>
internal sealed class OpenLedgers(ILedgerStore store)
{
    /// <summary>How many ledgers stay open.</summary>
    public const int Most = 16;

    private readonly Lock _lock = new();
    private readonly List<ILedgerReader> _readers = []; // the one used last is the last

    /// <exception cref="DaybookException"><see cref="ErrorCode.NoSuchLedger"/>.</exception>
    public async ValueTask<ILedgerReader> OpenAsync(LedgerId ledger, CancellationToken cancellationToken)
    {
        lock (_lock)
        {
            if (Find(ledger) is { } open)
                return open;
        }
        return Keep(await store.OpenAsync(ledger, cancellationToken).ConfigureAwait(false));
    }

    /// <summary>Takes a reader of a ledger that was opened elsewhere.</summary>
    /// <returns>The one to use.</returns>
    public ILedgerReader Keep(ILedgerReader opened)
    {
        lock (_lock)
        {
            if (Find(opened.Id) is { } open)
                return open;
            if (_readers.Count == Most)
                _readers.RemoveAt(0);
            _readers.Add(opened);
            return opened;
        }
    }

    /// <summary>Lets go of a ledger.</summary>
    public void Close(LedgerId ledger)
    {
        lock (_lock)
            _readers.RemoveAll(reader => reader.Id == ledger);
    }

    private ILedgerReader? Find(LedgerId ledger)
    {
        for (var i = _readers.Count - 1; i >= 0; i--)
        {
            var reader = _readers[i];
            if (reader.Id != ledger)
                continue;
            if (i < _readers.Count - 1)
            {
                _readers.RemoveAt(i);
                _readers.Add(reader);
            }
            return reader;
        }
        return null;
    }
}

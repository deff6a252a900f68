using Daybook.Ledgers;

namespace Daybook.Core.Log;

/// <summary>The readers of the ledgers that were used last. There are at most <see cref="Most"/>; the others are let go.
/// Safe for many threads.</summary>
internal sealed class OpenLedgers(ILedgerStore store)
{
    /// <summary>How many ledgers stay open. Cold aggregates are spread over all of a journal, and opening costs a request to the store,
    /// while a reader holds only the ledger's metadata.</summary>
    public const int Most = 1024;

    private readonly Lock _lock = new();
    private readonly LinkedList<ILedgerReader> _order = []; // the one used last is the last
    private readonly Dictionary<LedgerId, LinkedListNode<ILedgerReader>> _readers = [];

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
                Close(_order.First!.Value.Id);
            _readers.Add(opened.Id, _order.AddLast(opened));
            return opened;
        }
    }

    /// <summary>Lets go of a ledger.</summary>
    public void Close(LedgerId ledger)
    {
        lock (_lock)
        {
            if (_readers.Remove(ledger, out var node))
                _order.Remove(node);
        }
    }

    private ILedgerReader? Find(LedgerId ledger)
    {
        if (!_readers.TryGetValue(ledger, out var node))
            return null;
        _order.Remove(node);
        _order.AddLast(node);
        return node.Value;
    }
}

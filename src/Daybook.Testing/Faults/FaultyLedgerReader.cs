using System.Runtime.CompilerServices;
using Daybook.Ledgers;

namespace Daybook.Testing.Faults;

/// <summary>A reader that does not see entries whose acknowledgement is held, unless the ledger is closed behind them.</summary>
internal sealed class FaultyLedgerReader(ILedgerReader inner, FaultyLedgerStore store, HeldAppends held) : ForwardingLedgerReader(inner)
{
    public override EntryId LastAddConfirmed
    {
        get
        {
            var last = base.LastAddConfirmed;
            return !IsClosed && held.FirstHidden(Id) is { } hidden && hidden <= last ? new EntryId(hidden.Value - 1) : last;
        }
    }

    public override async ValueTask<LedgerEntry> ReadAsync(EntryId entry, CancellationToken cancellationToken = default)
    {
        if (store.StuckReads is { } stuck)
            await stuck;
        if (store.ThrowFromReads?.Invoke(Id) is { } failure)
            throw failure;
        return entry > LastAddConfirmed ? throw LedgerErrors.NoSuchEntry(Id, entry, LastAddConfirmed)
            : await base.ReadAsync(entry, cancellationToken);
    }

    public override async IAsyncEnumerable<LedgerEntry> ReadAsync(
        EntryId first, EntryId last, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        for (var entry = first; entry <= last; entry = entry.Next)
            yield return await ReadAsync(entry, cancellationToken);
    }

    public override async ValueTask<bool> WaitAsync(EntryId entry, CancellationToken cancellationToken = default)
    {
        await base.WaitAsync(entry, cancellationToken);
        await held.Changed.WaitForAsync(() => entry <= LastAddConfirmed || IsClosed, cancellationToken);
        return entry <= LastAddConfirmed;
    }
}

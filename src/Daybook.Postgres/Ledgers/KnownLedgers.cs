using Daybook.Scheduling;

namespace Daybook.Postgres.Ledgers;

/// <summary>The open ledgers that this process has seen. One statement refreshes all of them, so that no reader is left with an old end
/// when another one learns of a later ledger. A ledger is forgotten when it is closed or deleted. Thread-safe.</summary>
internal sealed class KnownLedgers(LedgerQueries queries, Scheduler scheduler)
{
    private readonly Lock _lock = new();
    private readonly Dictionary<LedgerId, LedgerState> _open = [];

    /// <returns>Null if the ledger does not exist.</returns>
    public async ValueTask<LedgerState?> OpenAsync(LedgerId ledger, CancellationToken cancellationToken) =>
        (await ReadAsync(ledger, cancellationToken).ConfigureAwait(false)).Opened;

    /// <returns>Whether a ledger has changed.</returns>
    public async ValueTask<bool> RefreshAsync(CancellationToken cancellationToken) =>
        (await ReadAsync(null, cancellationToken).ConfigureAwait(false)).HasChanged;

    /// <summary>Records a row that is known to be durable.</summary>
    public LedgerState Update(LedgerRow row)
    {
        lock (_lock)
        {
            if (!_open.TryGetValue(row.Id, out var state) || state.Token != row.Token)
            {
                state?.MarkDeleted();
                _open[row.Id] = state = new LedgerState(row, scheduler);
            }
            state.Advance(row.Last, row.IsClosed);
            if (state.IsClosed)
                _open.Remove(row.Id);
            return state;
        }
    }

    public void MarkDeleted(LedgerId ledger)
    {
        lock (_lock)
        {
            if (_open.Remove(ledger, out var state))
                state.MarkDeleted();
        }
    }

    /// <summary>Fails the waits for all ledgers.</summary>
    public void Interrupt(DaybookException error)
    {
        foreach (var state in Snapshot().Values)
            state.Interrupt(error);
    }

    private Dictionary<LedgerId, LedgerState> Snapshot()
    {
        lock (_lock)
            return new(_open);
    }

    private async ValueTask<(LedgerState? Opened, bool HasChanged)> ReadAsync(LedgerId? wanted, CancellationToken cancellationToken)
    {
        var known = Snapshot();
        var (rows, mayBeUnreplicated) = await queries.ReadAsync(wanted is { } id ? known.Keys.Append(id) : known.Keys, cancellationToken)
            .ConfigureAwait(false);
        var changed = rows.FindAll(row => !known.TryGetValue(row.Id, out var state) || state.IsBehind(row));
        if (changed.Count > 0 && mayBeUnreplicated)
            await queries.AwaitStandbyAsync(cancellationToken).ConfigureAwait(false);
        foreach (var missing in known.Keys.Except(rows.Select(row => row.Id)))
            MarkDeleted(missing);
        LedgerState? opened = null;
        foreach (var row in rows)
        {
            var state = Update(row);
            opened = row.Id == wanted ? state : opened;
        }
        return (opened, changed.Count > 0);
    }
}

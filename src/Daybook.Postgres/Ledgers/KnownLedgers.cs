using Daybook.Scheduling;

namespace Daybook.Postgres.Ledgers;

/// <summary>The open ledgers that this process has seen. One statement refreshes all of them, so that no reader is left with an old end
/// when another one learns of a later ledger. A ledger is forgotten when it is closed or deleted. Thread-safe.</summary>
internal sealed class KnownLedgers
{
    private readonly Lock _lock = new();
    private readonly Dictionary<LedgerId, LedgerState> _open = [];
    private readonly LedgerQueries _queries;
    private readonly Scheduler _scheduler;
    private readonly CallBatcher<LedgerId, LedgerState?> _openings;

    public KnownLedgers(LedgerQueries queries, Scheduler scheduler)
    {
        (_queries, _scheduler) = (queries, scheduler);
        _openings = new(scheduler, mostCalls: 1024, mostBatches: 4, OpenAllAsync);
    }

    /// <summary>Ledgers that are opened at the same time share a statement.</summary>
    /// <returns>Null if the ledger does not exist.</returns>
    public Task<LedgerState?> OpenAsync(LedgerId ledger, CancellationToken cancellationToken) =>
        _openings.CallAsync(ledger, cancellationToken);

    /// <returns>Whether a ledger has changed.</returns>
    public async ValueTask<bool> RefreshAsync(CancellationToken cancellationToken) =>
        (await ReadAsync([], cancellationToken).ConfigureAwait(false)).HasChanged;

    /// <summary>Records a row that is known to be durable.</summary>
    public LedgerState Update(LedgerRow row)
    {
        lock (_lock)
        {
            if (!_open.TryGetValue(row.Id, out var state) || state.Token != row.Token)
            {
                state?.MarkDeleted();
                _open[row.Id] = state = new LedgerState(row, _scheduler);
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

    private async Task OpenAllAsync(List<BatchedCall<LedgerId, LedgerState?>> calls, CancellationToken cancellationToken)
    {
        var (found, _) = await ReadAsync(calls.Select(call => call.Request), cancellationToken).ConfigureAwait(false);
        calls.ForEach(call => call.TrySetResult(found.GetValueOrDefault(call.Request)));
    }

    private async ValueTask<(Dictionary<LedgerId, LedgerState> Found, bool HasChanged)> ReadAsync(
        IEnumerable<LedgerId> wanted, CancellationToken cancellationToken)
    {
        var known = Snapshot();
        var (rows, mayBeUnreplicated) = await _queries.ReadAsync(known.Keys.Union(wanted), cancellationToken).ConfigureAwait(false);
        var changed = rows.FindAll(row => !known.TryGetValue(row.Id, out var state) || state.IsBehind(row));
        if (changed.Count > 0 && mayBeUnreplicated)
            await _queries.AwaitStandbyAsync(cancellationToken).ConfigureAwait(false);
        foreach (var missing in known.Keys.Except(rows.Select(row => row.Id)))
            MarkDeleted(missing);
        return (rows.ToDictionary(row => row.Id, Update), changed.Count > 0);
    }
}

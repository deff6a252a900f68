using Daybook.Scheduling;

namespace Daybook.Testing.Clusters;

/// <summary>
/// What makes appends durable, in order and some at a time: one device for each ledger,
/// or one for all where the store keeps an order across ledgers.
/// </summary>
internal sealed class SimulatedDevice(SimulatedLedgers store)
{
    private readonly List<PendingAppend> _pending = [];
    private bool _isBusy;

    public bool HasPending => _pending.Count > 0;

    public bool HasPendingOf(Scheduler process) => _pending.Exists(append => append.Process == process);

    /// <summary>The id that the last append to a ledger has, or will have once it is durable.</summary>
    public EntryId LastAcceptedOf(SimulatedLedger ledger) => new(ledger.Last.Value + _pending.Count(append => append.Ledger == ledger));

    public Task<EntryId> Append(SimulatedLedger ledger, byte[] entry, Scheduler process)
    {
        var append = new PendingAppend(ledger, entry, process);
        _pending.Add(append);
        if (!_isBusy)
            Begin();
        return append.Acknowledged.Task;
    }

    /// <summary>Makes the first appends durable and notifies their writers.</summary>
    /// <param name="count">How many.</param>
    /// <param name="acknowledge">Says whether a writer is notified; one that is not has failed.</param>
    public void Flush(int count, Func<SimulatedLedger, bool> acknowledge)
    {
        var flushed = _pending[..count];
        _pending.RemoveRange(0, count);
        foreach (var append in flushed)
        {
            var id = append.Ledger.Keep(append.Entry);
            if (append.Ledger.HasFailed || !acknowledge(append.Ledger))
                append.Fail();
            else
                append.Acknowledged.TrySetResult(id);
        }
    }

    /// <summary>Keeps a random part of what is pending, in order, and loses the rest.</summary>
    /// <returns>True when something was lost.</returns>
    public bool Lose()
    {
        Flush(store.Random.Next(_pending.Count + 1), _ => store.Random.Next(2) == 0);
        var lost = _pending.ToArray();
        _pending.Clear();
        foreach (var append in lost)
            append.Fail();
        return lost.Length > 0;
    }

    public void FlushAll() => Flush(_pending.Count, _ => true);

    private void Begin()
    {
        _isBusy = true;
        store.After(store.NextDelay(), () =>
        {
            _isBusy = false;
            if (_pending.Count > 0)
                Flush(store.Random.Next(1, _pending.Count + 1), _ => true);
            if (_pending.Count > 0)
                Begin();
        });
    }

    private sealed class PendingAppend(SimulatedLedger ledger, byte[] entry, Scheduler process)
    {
        public SimulatedLedger Ledger => ledger;

        public byte[] Entry => entry;

        public Scheduler Process => process;

        public Promise<EntryId> Acknowledged { get; } = new(process);

        public void Fail()
        {
            ledger.HasFailed = true;
            Acknowledged.TrySetException(
                new InDoubtException(ErrorCode.StoreFailed, $"An append to ledger {ledger.Id} ended without a response."));
        }
    }
}

using Daybook.Ledgers;
using Daybook.Scheduling;
using Daybook.Testing.Simulation;

namespace Daybook.Testing.Clusters;

/// <summary>
/// The ledgers of a simulation, which all its processes share. Appends become durable after a while, some at a time. It keeps exactly the
/// promises of the contract and no more.
/// </summary>
/// <param name="scheduler">Runs the devices.</param>
/// <param name="random">Decides how fast they are, and what is lost.</param>
/// <param name="isOrdered">Whether all ledgers are on one device, which keeps the order across them.</param>
/// <param name="ordersAcrossLedgers">Whether the store says so.</param>
internal sealed class SimulatedLedgers(SimulatedScheduler scheduler, Random random, bool isOrdered, bool ordersAcrossLedgers)
{
    private readonly SortedDictionary<long, SimulatedLedger> _ledgers = [];
    private SimulatedDevice? _shared;
    private long _lastId;

    public Random Random => random;

    public bool OrdersAcrossLedgers => ordersAcrossLedgers;

    /// <summary>Seeded bug: recovery neither fences nor closes.</summary>
    public bool DropsFence { get; init; }

    /// <summary>Seeded bug: which entries it acknowledges when it has only accepted them.</summary>
    public required Predicate<ReadOnlyMemory<byte>> SkipsFlush { get; init; }

    /// <summary>Appends take up to this long.</summary>
    public TimeSpan Slowest { get; set; } = TimeSpan.FromMilliseconds(5);

    public IEnumerable<LedgerId> Ids => _ledgers.Values.Select(ledger => ledger.Id).ToArray();

    /// <summary>What one process sees of it.</summary>
    public ILedgerStore For(Scheduler process) => new ProcessLedgers(this, process);

    public SimulatedLedger Create(byte[] metadata)
    {
        var id = ++_lastId;
        return _ledgers[id] = new SimulatedLedger(new LedgerId(id), metadata,
            isOrdered ? _shared ??= new SimulatedDevice(this) : new SimulatedDevice(this));
    }

    public SimulatedLedger Find(LedgerId id) => _ledgers.GetValueOrDefault(id.Value) ?? throw LedgerErrors.NoSuchLedger(id);

    public void Delete(LedgerId id)
    {
        if (_ledgers.Remove(id.Value, out var found))
            found.Delete();
    }

    /// <summary>Closes a ledger for the next owner. Some of what was under way is written,
    /// and its writer may or may not hear of that.</summary>
    public SimulatedLedger Recover(LedgerId id)
    {
        var ledger = Find(id);
        if (DropsFence)
            return ledger.Copy();
        if (isOrdered)
            ledger.Device.FlushAll();
        else
            ledger.Device.Lose();
        ledger.Close(isFenced: true);
        return ledger;
    }

    public Task<EntryId> Append(SimulatedLedger ledger, ReadOnlyMemory<byte> entry, Scheduler process)
    {
        if (ledger.IsClosed || ledger.HasFailed)
            return Task.FromException<EntryId>(ledger.IsFenced ? LedgerErrors.Fenced(ledger.Id) : LedgerErrors.Closed(ledger.Id));
        var appended = ledger.Device.Append(ledger, entry.ToArray(), process);
        return SkipsFlush(entry) ? Task.FromResult(ledger.Device.LastAcceptedOf(ledger)) : appended;
    }

    /// <summary>A process, or the connection of one, is gone: the end of what it had appended is lost.</summary>
    public void Lose(Scheduler process) => Lose(device => device.HasPendingOf(process));

    /// <summary>The appends of one ledger fail.</summary>
    public void LoseOne()
    {
        var busy = _ledgers.Values.Where(ledger => ledger.Device.HasPending).ToArray();
        var chosen = busy.Length > 0 ? busy[random.Next(busy.Length)].Device : null;
        Lose(device => device == chosen);
    }

    public TimeSpan NextDelay() => TimeSpan.FromMicroseconds(50 + (random.NextDouble() * random.NextDouble() * Slowest.TotalMicroseconds));

    public void After(TimeSpan delay, Action action)
    {
        ITimer? timer = null;
        timer = scheduler.Time.CreateTimer(_ =>
        {
            timer!.Dispose();
            action();
        }, null, delay, Timeout.InfiniteTimeSpan);
    }

    /// <summary>Where ledgers have one order, nothing may become durable after what was lost, so every writer fails with it.</summary>
    private void Lose(Predicate<SimulatedDevice> which)
    {
        var devices = _ledgers.Values.Select(ledger => ledger.Device).Distinct().Where(device => which(device)).ToArray();
        foreach (var device in devices)
        {
            if (!device.Lose() || !isOrdered)
                continue;
            foreach (var ledger in _ledgers.Values)
                ledger.HasFailed = true;
        }
    }
}

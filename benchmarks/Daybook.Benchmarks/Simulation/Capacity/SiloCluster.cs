using Daybook.Memory;
using Daybook.Scheduling;
using Daybook.Testing.Simulation;

namespace Daybook.Benchmarks.Simulation.Capacity;

/// <summary>
/// Simulated silos that run an application. Unlike a <see cref="TimedCluster"/>, they have the real route, the real placement and read
/// models. Until the silos get a <see cref="WorkMeter"/>, a run gives the same figures on every machine.
/// </summary>
internal sealed class SiloCluster
{
    private static readonly TimeSpan s_limit = TimeSpan.FromHours(1);
    private static readonly TimeSpan s_longestSettling = TimeSpan.FromMinutes(2);

    /// <summary>Longer than the pause between two rounds of placement.</summary>
    private static readonly TimeSpan s_stable = TimeSpan.FromSeconds(2);

    private readonly List<TimedSilo> _members = [];
    private readonly Promise<bool> _broken;
    private int _opened;

    private SiloCluster(BenchmarkArguments arguments)
    {
        Arguments = arguments;
        Ledgers = new MemoryLedgerStore { Scheduler = Scheduler };
        Records = new MemoryCoordinator { Scheduler = Scheduler };
        Lags = new ReadModelLags(Time);
        _broken = new Promise<bool>(Scheduler);
    }

    public BenchmarkArguments Arguments { get; }

    public SimulatedScheduler Scheduler { get; } = new(seed: 1) { WorkTime = TimeSpan.Zero };

    public TimeProvider Time => Scheduler.Time;

    public MemoryLedgerStore Ledgers { get; }

    public MemoryCoordinator Records { get; }

    public SharedDocuments Documents { get; } = new();

    public ReadModelLags Lags { get; }

    /// <summary>The silos that Orleans would list as active, oldest first.</summary>
    public IReadOnlyList<TimedSilo> Members => _members;

    /// <summary>Where the silos count what they send; null outside of <see cref="CountAsync"/>.</summary>
    public SiloTraffic? Traffic { get; private set; }

    /// <summary>Starts the silos, opens the accounts, runs a program on the simulation's thread, and checks the read model.</summary>
    public static T Run<T>(BenchmarkArguments arguments, Func<SiloCluster, ClubCallers, Task<T>> program)
    {
        var cluster = new SiloCluster(arguments);
        var result = default(T);
        cluster.Scheduler.Run(async () => await await Task.WhenAny(RunAsync(), cluster._broken.Task).WaitAsync(s_limit, cluster.Time));
        return result!;

        async Task RunAsync()
        {
            var callers = new ClubCallers(cluster, arguments.Accounts);
            await cluster.AddAsync(arguments.Nodes);
            await callers.OpenAccountsAsync();
            await callers.AuditAsync();
            result = await program(cluster, callers);
            await callers.AuditAsync();
        }
    }

    /// <summary>Waits, and continues outside of the silos.</summary>
    public Task DelayAsync(TimeSpan delay) => Scheduler.DelayAsync(delay, Time);

    /// <summary>Ends the run if background work fails.</summary>
    public void Watch(Task work) => work.ContinueWith(
        failed => _broken.TrySetException(failed.Exception!), CancellationToken.None,
        TaskContinuationOptions.OnlyOnFaulted | TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);

    /// <summary>Counts what the silos send while something runs.</summary>
    public async Task<SiloTraffic> CountAsync(Func<Task> during)
    {
        var traffic = Traffic = new SiloTraffic();
        await during();
        Traffic = null;
        return traffic;
    }

    /// <summary>The owner of each partition; null for one that has none.</summary>
    public TimedSilo?[] Owners() =>
        [.. Enumerable.Range(0, Arguments.Partitions).Select(number => _members.Find(silo => silo.Book.Node.Owns(new(number))))];

    /// <summary>Has new silos join together, and waits until the partitions are in their places.</summary>
    public async Task AddAsync(int count)
    {
        var added = new List<TimedSilo>();
        while (added.Count < count)
        {
            var silo = new TimedSilo(this, ++_opened, _members.Concat(added).FirstOrDefault()?.Book.Model);
            await silo.Book.Node.TriedAsync(CancellationToken.None);
            await Scheduler.YieldAsync();
            added.Add(silo);
        }
        _members.AddRange(added);
        added.ForEach(silo => silo.Start());
        await PlaceAsync();
    }

    /// <summary>Expires the session of a killed silo, and waits until the others have its partitions.</summary>
    public Task RemoveAsync(TimedSilo dead)
    {
        dead.Coordinator.ExpireSession();
        dead.HasLeft = true;
        _members.Remove(dead);
        return PlaceAsync();
    }

    private async Task PlaceAsync()
    {
        foreach (var silo in _members)
        {
            silo.Network.NoteMembers();
            silo.Placer.NoteMembers();
        }
        var start = Time.GetTimestamp();
        for (var unsettledAt = start; Time.GetElapsedTime(unsettledAt) < s_stable; await DelayAsync(TimeSpan.FromMilliseconds(100)))
        {
            var owners = Owners();
            if (!_members.TrueForAll(silo => owners.SequenceEqual(silo.Placer.Places)))
                unsettledAt = Time.GetTimestamp();
            if (Time.GetElapsedTime(start) > s_longestSettling)
                throw new TimeoutException($"The partitions have not reached their places. Owners: {string.Join<object?>(", ", owners)}");
        }
    }
}

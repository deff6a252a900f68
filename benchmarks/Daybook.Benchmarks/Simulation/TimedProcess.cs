using Daybook.Scheduling;
using Daybook.Testing.Simulation;

namespace Daybook.Benchmarks.Simulation;

/// <summary>The threads of one process of a <see cref="TimedCluster"/>. Once it is killed, nothing runs on them.</summary>
internal class TimedProcess(SimulatedScheduler cluster) : Scheduler
{
    /// <summary>Without it all events fall on multiples of the hop time, and batch better than in any real cluster.</summary>
    private const double Jitter = 0.1;

    private readonly Random _random = cluster.NewRandom();

    public virtual TimeProvider Time => cluster.Time;

    public bool IsKilled { get; private set; }

    /// <summary>Its processor; null while work takes no time. Never remove it: new work would overtake what it has queued.</summary>
    public TimedCore? Core { get; set; }

    /// <summary>How much longer than usual its appends take.</summary>
    public TimeSpan StoreDelay { get; set; }

    public void Kill() => IsKilled = true;

    public override void Queue(IThreadPoolWorkItem work, bool preferLocal = false)
    {
        if (IsKilled)
            return;
        if (Core is { } core)
            core.Add(work);
        else
            cluster.Queue(work);
    }

    /// <summary>Notes a request to the ledger store or the coordinator, for a process that pays for their clients.</summary>
    public virtual void NoteStoreCall()
    {
    }

    public override Random NewRandom() => cluster.NewRandom();

    /// <summary>A random time within a tenth of the mean.</summary>
    public TimeSpan About(TimeSpan mean) => mean * (1 + (Jitter * ((2 * _random.NextDouble()) - 1)));

    /// <summary>Runs an action after a delay, unless the process is killed first.</summary>
    public virtual void After(TimeSpan delay, Action action) => Time.CreateTimer(_ =>
    {
        if (Core is not null)
            Queue(new Work(action));
        else if (!IsKilled)
            action();
    }, null, delay, Timeout.InfiniteTimeSpan);

    private sealed class Work(Action action) : IThreadPoolWorkItem
    {
        public void Execute() => action();
    }
}

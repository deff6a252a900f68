using Daybook.Testing.Simulation;

namespace Daybook.Benchmarks.Simulation;

/// <summary>
/// The only processor of a starved node. It runs work items in order, and is busy after each for the time that the item has cost. The costs
/// are several hundred times those of a real core, which keeps runs short, and brings waits into the range of the engine's timeouts.
/// </summary>
/// <param name="cluster">Runs the work.</param>
internal sealed class TimedCore(SimulatedScheduler cluster) : IThreadPoolWorkItem
{
    /// <summary>A turn of a partition, the arrival of a packet, or a continuation.</summary>
    public static readonly TimeSpan WorkItem = TimeSpan.FromMicroseconds(200);

    /// <summary>Sending or receiving a message between partitions.</summary>
    public static readonly TimeSpan Message = TimeSpan.FromMicroseconds(800);

    /// <summary>Sending or receiving a request, with its response. A request that is shed afterwards costs the same.</summary>
    public static readonly TimeSpan Request = TimeSpan.FromMicroseconds(1600);

    /// <summary>Deciding and encoding, for each byte that is written to a ledger.</summary>
    public static readonly TimeSpan LedgerByte = TimeSpan.FromMicroseconds(20);

    private readonly Queue<IThreadPoolWorkItem> _ready = [];
    private TimeSpan _owed;
    private bool _isBusy;

    /// <summary>Multiplies all costs. With 0, work takes no time, but stays behind the work that is queued.</summary>
    public double Slowness { get; set; } = 1;

    public void Add(IThreadPoolWorkItem work)
    {
        _ready.Enqueue(work);
        if (!_isBusy)
            cluster.Queue(this);
        _isBusy = true;
    }

    public void Spend(TimeSpan cost) => _owed += cost * Slowness;

    public void Execute()
    {
        _isBusy = _ready.TryDequeue(out var work);
        if (work is null)
            return;
        Spend(WorkItem);
        work.Execute();
        cluster.Time.CreateTimer(static core => ((TimedCore)core!).Execute(), this, _owed, Timeout.InfiniteTimeSpan);
        _owed = TimeSpan.Zero;
    }
}

using Daybook.Scheduling;
using Daybook.Testing.Simulation;

namespace Daybook.Benchmarks.Simulation.Capacity;

/// <summary>
/// The thread pool and the timers of a silo. Work takes no time until the process gets a <see cref="Meter"/>. Then each work item occupies
/// one of <see cref="Cores"/> cores, and what it queues or sends appears when it ends.
/// </summary>
/// <param name="cluster">Runs all processes.</param>
internal sealed class SiloProcess(SimulatedScheduler cluster) : TimedProcess(cluster), IThreadPoolWorkItem, IPartRunner
{
    public const int Cores = 8;

    private static readonly TimeSpan s_storeCall = TimeSpan.FromMicroseconds(20);

    private readonly SimulatedScheduler _cluster = cluster;
    private readonly Queue<IThreadPoolWorkItem> _ready = [];
    private readonly Queue<IThreadPoolWorkItem> _whenIdle = [];

    /// <summary>The work items that have not ended, and how often each was due again meanwhile. A partition is one item for all its turns,
    /// and so never has two cores.</summary>
    private readonly Dictionary<IThreadPoolWorkItem, int> _running = new(ReferenceEqualityComparer.Instance);

    /// <summary>The timestamp from which each thread that helps with concurrent parts is free.</summary>
    private readonly long[] _helpersFreeAt = new long[Cores / 2];

    /// <summary>What the work item that is being metered has caused; null outside of one.</summary>
    private List<Action>? _effects;
    private long _heldSince;
    private int _busyCores;
    private bool _isScheduled;

    /// <summary>Its timers run on this process, and die with it.</summary>
    public override TimeProvider Time => field ??= new ProcessClock(_cluster.Time, this);

    /// <summary>Null while work takes no time. Never remove it: new work would overtake what is running.</summary>
    public WorkMeter? Meter { get; set; }

    /// <summary>The CPU time of all metered work so far.</summary>
    public TimeSpan CpuTime { get; private set; }

    public int Helpers => _helpersFreeAt.Length;

    public override void Queue(IThreadPoolWorkItem work, bool preferLocal = false) => Afterwards(() => Add(_ready, work));

    public override void After(TimeSpan delay, Action action) => Afterwards(() => Once(Time, delay, action));

    public override void NoteStoreCall() => Spend(s_storeCall);

    /// <summary>Charges the running work item for code that is not simulated, such as a driver.</summary>
    public void Spend(TimeSpan cpu) => Meter?.Spend(cpu);

    /// <summary>Runs an action when the running work item ends. Its time is not charged.</summary>
    public void Afterwards(Action effect)
    {
        if (_effects is null)
            effect();
        else
            _effects.Add(effect);
    }

    public void Run(int count, Action<int> run)
    {
        if (Meter is { } meter && _effects is not null)
        {
            meter.RunParts(count, run, _helpersFreeAt);
            return;
        }
        for (var part = 0; part < count; part++)
            run(part);
    }

    void IThreadPoolWorkItem.Execute()
    {
        while (!IsKilled && _busyCores < Cores && Take() is { } work)
        {
            if (Meter is null)
                work.Execute();
            else if (_running.TryAdd(work, 0))
                RunOnCore(work, Meter);
            else
                _running[work]++;
        }
        _isScheduled = false;
    }

    internal override void QueueWhenIdle(IThreadPoolWorkItem work) => Afterwards(() =>
    {
        if (_whenIdle.Count == 0)
            _heldSince = Time.GetTimestamp();
        Add(_whenIdle, work);
    });

    private static void Once(TimeProvider time, TimeSpan delay, Action action) =>
        time.CreateTimer(static action => ((Action)action!)(), action, delay, Timeout.InfiniteTimeSpan);

    private void Add(Queue<IThreadPoolWorkItem> queue, IThreadPoolWorkItem work)
    {
        if (IsKilled)
            return;
        queue.Enqueue(work);
        Schedule();
    }

    private void Schedule()
    {
        if (!_isScheduled)
            _cluster.Queue(this);
        _isScheduled = true;
    }

    /// <summary>Like <see cref="IdleWork"/>, it holds work back only while other work is queued, and only for a limited time.</summary>
    private IThreadPoolWorkItem? Take()
    {
        if (_whenIdle.Count > 0 && (_ready.Count == 0 || Time.GetElapsedTime(_heldSince) >= IdleWork.Longest))
        {
            while (_whenIdle.TryDequeue(out var held))
                _ready.Enqueue(held);
        }
        return _ready.TryDequeue(out var work) ? work : null;
    }

    private void RunOnCore(IThreadPoolWorkItem work, WorkMeter meter)
    {
        var effects = new List<Action>();
        _effects = effects;
        var slice = meter.Run(work);
        _effects = null;
        CpuTime += slice.Cpu;
        _busyCores++;
        Once(_cluster.Time, slice.Cpu, FreeCore);
        Once(_cluster.Time, TimeSpan.FromTicks(slice.End - Time.GetTimestamp()), () => End(work, effects));
    }

    private void FreeCore()
    {
        _busyCores--;
        Schedule();
    }

    private void End(IThreadPoolWorkItem work, List<Action> effects)
    {
        _running.Remove(work, out var repeats);
        for (; repeats > 0; repeats--)
            Add(_ready, work);
        foreach (var effect in effects)
            effect();
    }

    private sealed class ProcessClock(TimeProvider cluster, SiloProcess process) : TimeProvider
    {
        public override long TimestampFrequency => cluster.TimestampFrequency;

        public override TimeZoneInfo LocalTimeZone => cluster.LocalTimeZone;

        public override DateTimeOffset GetUtcNow() => cluster.GetUtcNow();

        public override long GetTimestamp() => cluster.GetTimestamp();

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            cluster.CreateTimer(static due => ((DueTimer)due!).Fire(), new DueTimer(process, callback, state), dueTime, period);
    }

    private sealed class DueTimer(SiloProcess process, TimerCallback callback, object? state) : IThreadPoolWorkItem
    {
        public void Fire() => process.Add(process._ready, this);

        public void Execute() => callback(state);
    }
}

namespace Daybook.Benchmarks.Simulation.Capacity;

/// <summary>One run of a work item.</summary>
/// <param name="start">The simulated timestamp at which it got a core.</param>
internal sealed class WorkSlice(long start)
{
    /// <summary>For how long it occupies the core.</summary>
    public TimeSpan Cpu { get; set; }

    /// <summary>When its results exist. That is later than its CPU time alone says if it had to wait for earlier work.</summary>
    public long End { get; set; } = start;
}

/// <summary>
/// Runs work items, and finds out when they would end on a real core. The simulation runs an item in one instant, so an async method could
/// be resumed on another core before its previous step has ended. The meter prevents that: each step starts after the one that awaited.
/// </summary>
internal sealed class WorkMeter
{
    /// <summary>What it takes to wake a helper thread.</summary>
    private static readonly TimeSpan s_wakeUp = TimeSpan.FromMicroseconds(50);

    private readonly TimeProvider _time;
    private readonly Func<TimeSpan> _lap;

    /// <summary>Flows with an <c>await</c>, so a method that resumes brings the slice of its previous step along.</summary>
    private readonly AsyncLocal<WorkSlice?> _flowing;
    private WorkSlice? _running;

    /// <param name="time">The simulated clock, whose timestamps are ticks.</param>
    /// <param name="lap">Returns the CPU time since its last call.</param>
    public WorkMeter(TimeProvider time, Func<TimeSpan> lap)
    {
        _time = time;
        _lap = lap;
        _flowing = new AsyncLocal<WorkSlice?>(OnContextChanged);
    }

    public WorkSlice Run(IThreadPoolWorkItem work)
    {
        var slice = new WorkSlice(_time.GetTimestamp());
        _flowing.Value = slice;
        _running = slice;
        _lap(); // the time between work items is the simulation's own
        work.Execute();
        Spend(_lap());
        _running = null;
        return slice;
    }

    /// <summary>Adds CPU time to the work item that is running.</summary>
    public void Spend(TimeSpan cpu)
    {
        if (_running is null)
            return;
        _running.Cpu += cpu;
        _running.End += cpu.Ticks;
    }

    /// <summary>Runs the parts of the running work item. Each counts for the thread that is free first, the item's own or a helper. All of
    /// their CPU time is charged, but the item continues when the last thread ends.</summary>
    /// <param name="count">The number of parts.</param>
    /// <param name="run">Runs one.</param>
    /// <param name="helpersFreeAt">The timestamp from which each helper is free. It is updated.</param>
    public void RunParts(int count, Action<int> run, long[] helpersFreeAt)
    {
        Spend(_lap());
        var slice = _running!;
        var ownFreeAt = slice.End;
        var wokenAt = slice.End + s_wakeUp.Ticks;
        for (var part = 0; part < count; part++)
        {
            run(part);
            var cpu = _lap();
            var helper = Array.IndexOf(helpersFreeAt, helpersFreeAt.Min());
            var helperStart = Math.Max(helpersFreeAt[helper], wokenAt);
            var end = helperStart < ownFreeAt ? helpersFreeAt[helper] = helperStart + cpu.Ticks : ownFreeAt += cpu.Ticks;
            slice.Cpu += cpu;
            slice.End = Math.Max(slice.End, end);
        }
    }

    private void OnContextChanged(AsyncLocalValueChangedArgs<WorkSlice?> change)
    {
        if (_running is null || change.CurrentValue == _running)
            return;
        if (change.CurrentValue is { } previous && previous.End > _running.End)
        {
            Spend(_lap());
            _running.End = Math.Max(_running.End, previous.End);
        }
        _flowing.Value = _running;
    }
}

using System.Runtime.ExceptionServices;
using Daybook.Core.Log;
using Daybook.Scheduling;

#pragma warning disable RS0030 // the thread that everything else runs on

namespace Daybook.Testing.Simulation;

/// <summary>
/// Runs a program and all its background work on one thread. A seed decides which of the ready work items comes next, so the same seed
/// gives the same run.
/// </summary>
/// <remarks>
/// Each work item takes <see cref="WorkTime"/>; when none is ready, the clock moves on to the next timer. The program takes its threads and
/// random numbers from this scheduler, and its time from <see cref="Time"/>. Work that leaves the thread ends the run with a
/// <see cref="SimulationException"/> that shows where.
/// </remarks>
public sealed class SimulatedScheduler : Scheduler
{
    /// <summary>Continuations run inside each other. When the stack gets short, .NET moves them to the thread pool.</summary>
    private const int StackBytes = 64 << 20;

    private readonly List<IThreadPoolWorkItem> _ready = [];
    private readonly Random _random;
    private readonly SimulatedTime _time;
    private readonly SimulatedThread _thread = new();
    private readonly TraceHash _trace = new();

    /// <summary>
    /// Creates a single-threaded scheduler for one test run. It runs work in a random order, which the same seed always reproduces.
    /// </summary>
    /// <param name="seed">Decides the order of the work.</param>
    public SimulatedScheduler(int seed)
    {
        _random = new Random(seed);
        _time = new SimulatedTime(this, _thread);
    }

    /// <summary>
    /// The simulated clock that the code under test should use for the current time and for timers. It starts on 1 January 2026.
    /// </summary>
    public TimeProvider Time => _time;

    /// <summary>
    /// How far the simulated clock advances for each work item that runs. Default 1 µs. If it is zero, work takes no time and only timers
    /// advance the clock.
    /// </summary>
    /// <exception cref="ArgumentOutOfRangeException">It is negative.</exception>
    public TimeSpan WorkTime
    {
        get;
        init
        {
            ArgumentOutOfRangeException.ThrowIfLessThan(value, TimeSpan.Zero);
            field = value;
        }
    } = TimeSpan.FromMicroseconds(1);

    /// <summary>
    /// A hash of which work items have run, and when. Compare it between two runs with the same seed to check that a test is deterministic,
    /// even across processes.
    /// </summary>
    public ulong Trace => _trace.Value;

    /// <summary>
    /// Runs an async function on the simulation's single thread, and blocks until it completes. Unfinished background work is discarded.
    /// </summary>
    /// <exception cref="SimulationException">The program left the simulation's thread or is deadlocked, or the engine violated an
    /// invariant.</exception>
    public void Run(Func<Task> program)
    {
        ArgumentNullException.ThrowIfNull(program);
        ExceptionDispatchInfo? failure = null;
        var thread = new Thread(() =>
        {
            try
            {
                RunHere(program);
            }
            catch (Exception e)
            {
                failure = ExceptionDispatchInfo.Capture(e);
            }
        }, StackBytes);
        thread.Start();
        thread.Join();
        failure?.Throw();
    }

    /// <inheritdoc/>
    public override void Queue(IThreadPoolWorkItem work, bool preferLocal = false)
    {
        if (_thread.IsCurrent())
            _ready.Add(work);
    }

    /// <inheritdoc/>
    public override Random NewRandom() => new(_random.Next());

    /// <summary>
    /// Mixes a value, such as a request's result, into <see cref="Trace"/>, the hash that shows whether two simulated runs were identical.
    /// </summary>
    public void Note(long value) => _trace.Add(value);

    /// <summary>Makes the kind of a work item part of <see cref="Trace"/>, for one that runs inside another.</summary>
    internal void Note(Type work) => _trace.Add(work, _time.GetTimestamp());

    private void RunHere(Func<Task> program)
    {
        _thread.Enter();
        var running = program();
        while (!running.IsCompleted)
        {
            ThrowIfFailed();
            _time.Advance(WorkTime);
            if (_ready.Count == 0 && !_time.AdvanceToNextTimer())
                throw _thread.Stuck();
            RunNext();
        }
        ThrowIfFailed();
        running.GetAwaiter().GetResult();
    }

    private void ThrowIfFailed()
    {
        _thread.ThrowIfLeft();
        if (Invariant.ViolationOnThisThread is { } violation)
            throw new SimulationException(violation);
    }

    private void RunNext()
    {
        var next = _random.Next(_ready.Count);
        var work = _ready[next];
        _ready[next] = _ready[^1];
        _ready.RemoveAt(_ready.Count - 1);
        _trace.Add(work.GetType(), _time.GetTimestamp());
        work.Execute();
    }
}

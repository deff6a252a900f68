#pragma warning disable RS0030 // the thread that everything else runs on

namespace Daybook.Testing.Simulation;

/// <summary>The one thread of a simulation. Notes the first call that comes from another one, with its stack.</summary>
internal sealed class SimulatedThread
{
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(5);

    private readonly TaskCompletionSource<SimulationException> _left = new();
    private int _id;

    public void Enter() => _id = Environment.CurrentManagedThreadId;

    /// <summary>Whether the caller is on this thread. If not, the simulation fails; the caller must not:
    /// an exception there would end the process.</summary>
    public bool IsCurrent()
    {
        if (_id == Environment.CurrentManagedThreadId || _id == 0)
            return true;
        if (!_left.Task.IsCompleted)
            _left.TrySetResult(new SimulationException(
                "Code ran outside the simulation's thread, because it awaited something that continues on the thread pool: Task.Run, " +
                "Task.Yield, SemaphoreSlim, a task that several callers await, or a system timer. Use the equivalents in " +
                $"Daybook.Scheduling instead. Detected at:\n{Environment.StackTrace}"));
        return false;
    }

    public void ThrowIfLeft()
    {
        if (_left.Task.IsCompleted)
            throw _left.Task.Result;
    }

    /// <summary>Why nothing is left to run. What runs on another thread gets a moment to show itself.</summary>
    public SimulationException Stuck() => _left.Task.Wait(s_patience)
        ? _left.Task.Result
        : new SimulationException(
            "No work is ready and no timer is set, but the program has not ended: it is waiting for something that will never complete.");
}

namespace Daybook.Benchmarks.Simulation;

/// <summary>Runs actions in order, each after about the same delay. Any number may be in flight, as on a TCP connection.</summary>
/// <param name="process">Runs them.</param>
/// <param name="delay">The mean delay.</param>
internal sealed class DelayLine(TimedProcess process, TimeSpan delay)
{
    private readonly Queue<Action> _actions = [];
    private DateTimeOffset _last;

    public void Add(Action action, TimeSpan extraDelay = default)
    {
        var now = process.Time.GetUtcNow();
        var due = now + process.About(delay) + extraDelay;
        _last = due > _last ? due : _last.AddTicks(1); // the scheduler shuffles what is due at the same tick
        _actions.Enqueue(action);
        process.After(_last - now, () => _actions.Dequeue()()); // a process with several cores may start its timers in another order
    }
}

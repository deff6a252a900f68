using System.Runtime.CompilerServices;

namespace Daybook.Testing.Scenarios;

/// <summary>
/// A test scenario that is ready to run. Await it to run it once, or call <see cref="UnderFaults"/> to run it many times with simulated
/// failures.
/// </summary>
public sealed class ScenarioThen
{
    private readonly ScenarioScript _script;

    internal ScenarioThen(ScenarioScript script) => _script = script;

    /// <summary>Expects the command to also emit these events, in order, for the aggregate with the given key.</summary>
    /// <param name="key">The key as it appears in commands, or a <see cref="StreamId"/>; leave it out for events with tags.</param>
    /// <param name="events">The new events, in order.</param>
    public ScenarioThen And(object key, params object[] events) => Add(KeyedEvents.Of(key, events));

    /// <summary>
    /// Expects the command to also emit these events, in order, for the <typeparamref name="TState"/> aggregate with the given key.
    /// </summary>
    public ScenarioThen And<TState>(object key, params object[] events)
        where TState : class => Add([new KeyedEvents(key, typeof(TState), events)]);

    /// <summary>Expects the aggregate's state after the command to satisfy a predicate.</summary>
    /// <param name="key">The key as it appears in commands.</param>
    /// <param name="holds">The predicate that the state must satisfy.</param>
    /// <param name="text">Filled in by the compiler.</param>
    public ScenarioThen ThenState<TState>(
        object key, Func<TState, bool> holds, [CallerArgumentExpression(nameof(holds))] string text = "")
        where TState : class
    {
        _script.Last.States.Add(new StateExpectation<TState>(key, holds, text));
        return this;
    }

    /// <summary>Also expects the command to return this result.</summary>
    /// <param name="result">The result. Two are equal if they are written as the same JSON.</param>
    public ScenarioThen ThenResult(object result)
    {
        ArgumentNullException.ThrowIfNull(result);
        _script.Last.Result = result;
        return this;
    }

    /// <summary>
    /// Sets the clock for the scenario's next command. Throws <see cref="ArgumentOutOfRangeException"/> if the time is earlier than the
    /// previous command's.
    /// </summary>
    public Scenario At(DateTimeOffset time) => new Scenario(_script).At(time);

    /// <summary>Advances the clock before the scenario's next command, without waiting in real time.</summary>
    public Scenario After(TimeSpan span) => new Scenario(_script).After(span);

    /// <summary>
    /// Continues the scenario with another command; see <see cref="Scenario.When{TCommand}(TCommand, CommandOptions, object)"/>.
    /// </summary>
    public ScenarioWhen When<TCommand>(TCommand command, CommandOptions? options = null, object? prepared = null)
        where TCommand : notnull => new Scenario(_script).When(command, options, prepared);

    /// <summary>
    /// Runs the test scenario once normally, then many times (100 by default) on a simulated cluster with random crashes and lost messages.
    /// Throws <see cref="ScenarioException"/> if a run fails.
    /// </summary>
    /// <remarks>
    /// Each command is retried with the same id until its outcome is known. It must have the expected effect exactly once, even after a
    /// restart, and a retry must return the same outcome. Processes crash, pause, restart and lose their leases. Appends are lost, fail or
    /// are delayed, and messages are lost. Runs use one to four partitions, on ordered and unordered stores. Each command is decided twice
    /// to detect an <em>impure handler</em>. A command or state that cannot be sent between silos unchanged is also reported. The seed
    /// determines the whole run, so handlers, upcasts and serializers must stay on the calling thread.
    /// <para>Each seed is one run on a <see cref="Clusters.SimulatedCluster"/>.</para>
    /// </remarks>
    /// <param name="seeds">The number of runs, at least 1. A thousand take a few seconds.</param>
    /// <param name="firstSeed">The first seed.</param>
    /// <exception cref="ArgumentOutOfRangeException">There would be no run, or the last seed would exceed an <see cref="int"/>.</exception>
    /// <exception cref="ScenarioException">A run failed; the message names seed, faults, expected and actual result.</exception>
    public async Task UnderFaults(int seeds = 100, int firstSeed = 1)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(seeds, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(firstSeed, int.MaxValue - seeds);
        await PeacefulRun.RunAsync(_script, checksValues: true);
        await new FaultySuite(_script).RunAsync(firstSeed, seeds);
    }

    /// <summary>Runs the scenario once.</summary>
    /// <exception cref="ScenarioException">An expectation failed; the message shows expected and actual result.</exception>
    public TaskAwaiter GetAwaiter() => PeacefulRun.RunAsync(_script).GetAwaiter();

    private ScenarioThen Add(IEnumerable<KeyedEvents> expected)
    {
        foreach (var named in expected)
        {
            if (named.Events.Count == 0)
                throw new ScenarioException($"No events are expected for '{named.Key}'; leave it out, or use ThenNothing().");
            _script.Last.Events.Add(named);
        }
        return this;
    }
}

using System.Runtime.CompilerServices;

namespace Daybook.Testing.Scenarios;

/// <summary>A complete scenario: await it to run it once, or <see cref="UnderFaults"/> to run it many times under faults.</summary>
public sealed class ScenarioThen
{
    private readonly ScenarioScript _script;

    internal ScenarioThen(ScenarioScript script) => _script = script;

    /// <summary>These events are new, too.</summary>
    /// <param name="key">The key as it stands in commands, or a <see cref="StreamId"/>; leave it out for events with tags.</param>
    /// <param name="events">The new events, in order.</param>
    public ScenarioThen And(object key, params object[] events) => Add(KeyedEvents.Of(key, events));

    /// <summary>These events of the aggregate of type <typeparamref name="TState"/> are new, too.</summary>
    public ScenarioThen And<TState>(object key, params object[] events)
        where TState : class => Add([new KeyedEvents(key, typeof(TState), events)]);

    /// <summary>Afterwards the aggregate's state, read from the book, satisfies <paramref name="holds"/>.</summary>
    /// <param name="key">The key as it stands in commands.</param>
    /// <param name="holds">Whether a state is as it should be.</param>
    /// <param name="text">Filled in by the compiler.</param>
    public ScenarioThen ThenState<TState>(
        object key, Func<TState, bool> holds, [CallerArgumentExpression(nameof(holds))] string text = "")
        where TState : class
    {
        _script.Last.States.Add(new StateExpectation<TState>(key, holds, text));
        return this;
    }

    /// <summary>The sender gets this result, too.</summary>
    /// <param name="result">The result. Two are equal if they are written as the same JSON.</param>
    public ScenarioThen ThenResult(object result)
    {
        ArgumentNullException.ThrowIfNull(result);
        _script.Last.Result = result;
        return this;
    }

    /// <summary>Goes on at a later time; see <see cref="Scenario.At"/>.</summary>
    public Scenario At(DateTimeOffset time) => new Scenario(_script).At(time);

    /// <summary>Goes on after a while; see <see cref="Scenario.After"/>.</summary>
    public Scenario After(TimeSpan span) => new Scenario(_script).After(span);

    /// <summary>Goes on with another command; see <see cref="Scenario.When{TCommand}(TCommand, CommandOptions, object)"/>.</summary>
    public ScenarioWhen When<TCommand>(TCommand command, CommandOptions? options = null, object? prepared = null)
        where TCommand : notnull => new Scenario(_script).When(command, options, prepared);

    /// <summary>
    /// Runs the scenario once in peace, then once for each seed on a <see cref="Clusters.SimulatedCluster"/> whose processes crash, pause,
    /// restart and lose their leases, whose store loses, fails and delays appends, and whose messages go astray; with one to four
    /// partitions, on ordered and unordered stores. Each command is sent with one id until its outcome is known. Each run must end as
    /// expected, exactly once, after a restart too, and a retry must get the same outcome. A handler that is not pure is reported as an
    /// <em>impure handler</em>: it decides each command twice. So is a command or state that could not travel between silos unchanged.
    /// </summary>
    /// <remarks>The seed decides everything. Handlers, upcasts and serializers must not leave the thread that calls them.</remarks>
    /// <param name="seeds">How many runs, from 1; 1,000 take a few seconds.</param>
    /// <param name="firstSeed">The first seed.</param>
    /// <exception cref="ArgumentOutOfRangeException">There would be no run, or the last seed would exceed an <see cref="int"/>.</exception>
    /// <exception cref="ScenarioException">A run ended otherwise; the message names seed, faults, expected and actual result.</exception>
    public async Task UnderFaults(int seeds = 100, int firstSeed = 1)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(seeds, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(firstSeed, int.MaxValue - seeds);
        await PeacefulRun.RunAsync(_script, checksValues: true);
        await new FaultySuite(_script).RunAsync(firstSeed, seeds);
    }

    /// <summary>Runs the scenario once.</summary>
    /// <exception cref="ScenarioException">It ended otherwise; the message shows expected and actual result.</exception>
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

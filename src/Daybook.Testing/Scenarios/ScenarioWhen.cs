using System.Runtime.CompilerServices;

namespace Daybook.Testing.Scenarios;

/// <summary>
/// The step of a test scenario that follows <c>When</c>. Call one of its <c>Then</c> methods to state the command's expected outcome.
/// </summary>
public sealed class ScenarioWhen
{
    private readonly ScenarioScript _script;

    internal ScenarioWhen(ScenarioScript script) => _script = script;

    /// <summary>
    /// Expects the command to be accepted and to emit these events in order, with no other events for any aggregate that the scenario
    /// names.
    /// </summary>
    /// <param name="key">The key as it appears in commands, or a <see cref="StreamId"/>; leave it out for events with tags.</param>
    /// <param name="events">The new events. They are equal if they are stored as the same bytes.</param>
    public ScenarioThen Then(object key, params object[] events) => Expect("accepted").And(key, events);

    /// <summary>
    /// Expects the command to be accepted and to emit these events for an aggregate of type <typeparamref name="TState"/>.
    /// </summary>
    public ScenarioThen Then<TState>(object key, params object[] events)
        where TState : class => Expect("accepted").And<TState>(key, events);

    /// <summary>Expects the command to be accepted without emitting events.</summary>
    public ScenarioThen ThenNothing() => Expect("accepted");

    /// <summary>Expects the command to be rejected with this reason, and to emit no events.</summary>
    /// <param name="reason">The expected reason, such as <c>insufficient-funds</c>, or <c>not-found</c> for a missing aggregate.</param>
    public ScenarioThen ThenRejected(string reason) => Expect($"rejected: {reason}");

    /// <summary>
    /// Expects a concurrency conflict: the aggregate is not at the version that the command's options require, so no events are written.
    /// </summary>
    /// <param name="actual">The aggregate's actual version.</param>
    public ScenarioThen ThenConflict(long actual) => Expect($"conflict: version {actual}");

    /// <summary>
    /// Expects the command to be accepted, and the aggregate's new state to satisfy a predicate. Events are not compared.
    /// </summary>
    /// <param name="key">The key as it appears in commands.</param>
    /// <param name="holds">The predicate that the state must satisfy.</param>
    /// <param name="text">Filled in by the compiler.</param>
    public ScenarioThen ThenState<TState>(
        object key, Func<TState, bool> holds, [CallerArgumentExpression(nameof(holds))] string text = "")
        where TState : class => Expect(ScenarioResult.AnyEvents).ThenState(key, holds, text);

    /// <summary>
    /// Expects the command to be accepted and to return this result (<see cref="Decision{TResult}"/>). Events are not compared.
    /// </summary>
    /// <param name="result">The result. Two are equal if they are written as the same JSON.</param>
    public ScenarioThen ThenResult(object result) => Expect(ScenarioResult.AnyEvents).ThenResult(result);

    private ScenarioThen Expect(string outcome)
    {
        _script.Last.Outcome = outcome;
        return new ScenarioThen(_script);
    }
}

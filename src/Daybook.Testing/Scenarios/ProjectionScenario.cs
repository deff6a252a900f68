using System.Runtime.CompilerServices;
using Daybook.Projections;

namespace Daybook.Testing.Scenarios;

/// <summary>Creates test scenarios for projections.</summary>
public static class ProjectionScenario
{
    /// <summary>
    /// Creates an in-memory test of a projection. Add events with <c>Given</c>, state the expected documents with <c>Then</c>, and await
    /// the result to run it.
    /// </summary>
    /// <remarks>
    /// The test uses the production engine. The given events are serialized into an in-memory book, read
    /// back by its projection runner, and applied to an in-memory read model. Await the last step to run it.
    /// <code>await ProjectionScenario.For(new Balances()).Given("account/alice", new Deposited(100)).Then("alice",
    /// new Balance(100));</code>
    /// </remarks>
    public static ProjectionScenario<TDocument> For<TDocument>(IDocumentProjection<TDocument> projection)
        where TDocument : class => new(projection);
}

/// <summary>
/// A given-then test of a projection: add events with <c>Given</c>, state the expected documents with <c>Then</c>, and await the scenario
/// to run it.
/// </summary>
/// <typeparam name="TDocument">The document type.</typeparam>
public sealed class ProjectionScenario<TDocument>
    where TDocument : class
{
    private readonly IDocumentProjection<TDocument> _projection;
    private readonly StreamHistory _history = new();
    private readonly List<(string Key, TDocument? Document)> _thens = [];
    private string? _failure;

    internal ProjectionScenario(IDocumentProjection<TDocument> projection) => _projection = projection;

    /// <summary>Sets the timestamp of the events that later <c>Given</c> calls add.</summary>
    /// <remarks>
    /// In a scenario that calls this or <see cref="After"/>, the clock begins on 1 January 2026, 00:00 UTC, and stands still between calls.
    /// Other scenarios use the system's clock.
    /// </remarks>
    /// <exception cref="ArgumentOutOfRangeException">The time is before that of an event that was given already.</exception>
    public ProjectionScenario<TDocument> At(DateTimeOffset time)
    {
        _history.MoveTo(time);
        return this;
    }

    /// <summary>Advances the test's clock, so that events added by subsequent <c>Given</c> calls get a later timestamp.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The span is negative, or the clock has no such time.</exception>
    public ProjectionScenario<TDocument> After(TimeSpan span)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(span, TimeSpan.Zero);
        return At(_history.Now + span);
    }

    /// <summary>Adds events to a stream as input for the projection under test. Events are written in the order of the calls.</summary>
    /// <param name="stream">The stream, for example <c>account/alice</c>.</param>
    /// <param name="events">Its next events.</param>
    public ProjectionScenario<TDocument> Given(string stream, params object[] events) => Given(new StreamId(stream), events);

    /// <inheritdoc cref="Given(string, object[])"/>
    public ProjectionScenario<TDocument> Given(StreamId stream, params object[] events)
    {
        _history.Add(stream, events);
        return this;
    }

    /// <summary>Expects the read model to contain this document under the given key. Documents are compared as JSON.</summary>
    public ProjectionScenario<TDocument> Then(string key, TDocument document)
    {
        _thens.Add((key, document));
        return this;
    }

    /// <inheritdoc cref="Then(string, TDocument)"/>
    public ProjectionScenario<TDocument> And(string key, TDocument document) => Then(key, document);

    /// <summary>Expects no document under a key.</summary>
    public ProjectionScenario<TDocument> ThenNone(string key)
    {
        _thens.Add((key, null));
        return this;
    }

    /// <summary>Expects the projection to fail on an event and stop, with an error message that contains the given text.</summary>
    /// <param name="message">The expected error message, or a part of it.</param>
    public ProjectionScenario<TDocument> ThenParked(string message)
    {
        _failure = message;
        return this;
    }

    /// <summary>Runs the scenario.</summary>
    /// <exception cref="ScenarioException">An expectation failed; the message shows expected and actual documents.</exception>
    public TaskAwaiter GetAwaiter() => new ProjectionRun<TDocument>(_projection, _history, _thens, _failure).RunAsync().GetAwaiter();
}

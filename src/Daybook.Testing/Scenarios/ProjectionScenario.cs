using System.Runtime.CompilerServices;
using Daybook.Projections;

namespace Daybook.Testing.Scenarios;

/// <summary>Creates test scenarios for projections.</summary>
public static class ProjectionScenario
{
    /// <summary>
    /// Creates a given-then test of a projection with the production engine. The given events are serialized into an in-memory book, read
    /// back by its projection runner, and applied to an in-memory read model. Await the last step to run it.
    /// <code>await ProjectionScenario.For(new Balances()).Given("account/alice", new Deposited(100)).Then("alice",
    /// new Balance(100));</code>
    /// </summary>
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

    /// <summary>Sets the time of the events that are given next.</summary>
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

    /// <summary>Advances the clock for the events that are given next; see <see cref="At"/>.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The span is negative, or the clock has no such time.</exception>
    public ProjectionScenario<TDocument> After(TimeSpan span)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(span, TimeSpan.Zero);
        return At(_history.Now + span);
    }

    /// <summary>Adds events to a stream before the test. Streams are written in call order.</summary>
    /// <param name="stream">The stream, for example <c>account/alice</c>.</param>
    /// <param name="events">Its next events.</param>
    public ProjectionScenario<TDocument> Given(string stream, params object[] events) => Given(new StreamId(stream), events);

    /// <inheritdoc cref="Given(string, object[])"/>
    public ProjectionScenario<TDocument> Given(StreamId stream, params object[] events)
    {
        _history.Add(stream, events);
        return this;
    }

    /// <summary>Expects a document under a key. Documents are equal if they are written as the same JSON.</summary>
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

    /// <summary>Expects the projection to be parked: stopped at an event that it failed to apply.</summary>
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

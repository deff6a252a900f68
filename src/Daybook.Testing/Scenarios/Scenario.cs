
namespace Daybook.Testing.Scenarios;

/// <summary>
/// A given-when-then test of command handlers with the production engine. The command runs in an in-memory book, and events are written and
/// read back with the book's serializer. More commands can follow <c>Then</c>, at later times. Await the last step to run it.
/// <code>
/// await Scenario.For&lt;Transfer&gt;()
///     .Given(alice, new Opened("EUR"), new Deposited(100)).And(bob, new Opened("EUR"))
///     .When(new Transfer(alice, bob, 30))
///     .Then(alice, new Withdrawn(30)).And(bob, new Deposited(30))
///     .UnderFaults(seeds: 1000);
/// </code>
/// </summary>
public sealed class Scenario
{
    private readonly Action<DaybookBuilder> _configure;
    private readonly IReadOnlyList<ScenarioStep> _before;
    private readonly List<KeyedEvents> _givens = [];
    private DateTimeOffset _now = ScenarioClock.Start;

    private Scenario(Action<DaybookBuilder> configure) => (_configure, _before) = (configure, []);

    /// <summary>Goes on after what was written so far.</summary>
    internal Scenario(ScenarioScript script) => (_configure, _before, _now) = (script.Configure, script.Steps, script.Last.Time);

    /// <summary>Starts a given-when-then test of the command handlers in the assembly that contains <typeparamref name="T"/>.</summary>
    /// <remarks>
    /// Upcasts are part of the registration, so a scenario with old events needs <see cref="For(Action{DaybookBuilder})"/>.
    /// </remarks>
    public static Scenario For<T>() => new(book => book.AddHandlersFrom<T>());

    /// <summary>Starts a given-when-then test of the command handlers in the given class.</summary>
    /// <remarks>It registers them with <see cref="DaybookBuilder.AddHandlers"/>.</remarks>
    public static Scenario For(Type handlers) => new(book => book.AddHandlers(handlers));

    /// <summary>Starts a given-when-then test that uses your application's Daybook configuration, but stores events in memory.</summary>
    /// <remarks>The configuration includes handlers, upcasts, serializers and options.</remarks>
    public static Scenario For(Action<DaybookBuilder> configure) => new(configure);

    /// <summary>
    /// Sets the test's clock, which the next command's handler reads from <c>CommandContext.Time</c>. The clock starts on 1 January 2026,
    /// 00:00 UTC, and does not advance by itself.
    /// </summary>
    /// <exception cref="ArgumentOutOfRangeException">The time is earlier than a previous command's.</exception>
    public Scenario At(DateTimeOffset time)
    {
        if (_before.Count > 0)
            ArgumentOutOfRangeException.ThrowIfLessThan(time, _before[^1].Time);
        _now = time;
        return this;
    }

    /// <summary>Advances the test's simulated clock by the given time before the next command runs.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The span is negative, or the resulting time is out of range.</exception>
    public Scenario After(TimeSpan span)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(span, TimeSpan.Zero);
        _now += span;
        return this;
    }

    /// <summary>Sets up an aggregate's past events. The aggregate's type is inferred from the events.</summary>
    /// <remarks>It is the type that has a method for each event.</remarks>
    /// <param name="key">
    /// The key as it appears in commands (<c>alice</c>, not <c>account/alice</c>), or a <see cref="StreamId"/>. Leave it out for events
    /// whose tags name their aggregates (<see cref="TagAttribute"/>).
    /// </param>
    /// <param name="events">Its events, oldest first.</param>
    public Scenario Given(object key, params object[] events) => Add(KeyedEvents.Of(key, events));

    /// <summary>Sets up the past events of an aggregate of type <typeparamref name="TState"/>.</summary>
    /// <param name="key">The key as it appears in commands.</param>
    /// <param name="events">Its events, oldest first.</param>
    public Scenario Given<TState>(object key, params object[] events)
        where TState : class => Add([new KeyedEvents(key, typeof(TState), events)]);

    /// <inheritdoc cref="Given(object, object[])"/>
    public Scenario And(object key, params object[] events) => Given(key, events);

    /// <inheritdoc cref="Given{TState}(object, object[])"/>
    public Scenario And<TState>(object key, params object[] events)
        where TState : class => Given<TState>(key, events);

    /// <summary>Specifies the command under test.</summary>
    /// <param name="command">A command that one of the handlers takes.</param>
    /// <param name="options">Its options; may be null.</param>
    /// <param name="prepared">A value to use instead of running the command's <see cref="IPrepare{TCommand, TResult}"/>.</param>
    public ScenarioWhen When<TCommand>(TCommand command, CommandOptions? options = null, object? prepared = null)
        where TCommand : notnull => new(new ScenarioScript(
            _configure, [.. _before,
                new ScenarioStep(_before.Count + 1, _now, [.. _givens], CommandStep.Of(command, Prepared(options, prepared)))]));

    private static CommandOptions? Prepared(CommandOptions? options, object? prepared) => prepared is null ? options
        : (options ?? CommandOptions.None).With(
        PreparedAttribute.Header, SentValues.Prepared(prepared));

    private Scenario Add(IEnumerable<KeyedEvents> given)
    {
        _givens.AddRange(given);
        return this;
    }
}

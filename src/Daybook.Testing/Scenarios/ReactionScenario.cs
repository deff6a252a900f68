using System.Runtime.CompilerServices;
using Daybook.Reactions;

namespace Daybook.Testing.Scenarios;

/// <summary>
/// Tests a reaction against an in-memory book. Add events with <c>Given</c>, state the expected commands with <c>ThenSent</c>, and await
/// the scenario to run it.
/// </summary>
/// <remarks>
/// The test uses the production engine. The given events are written to an in-memory book and delivered to the
/// reaction, and the commands that it sends run through their handlers. Await the last step to run it, then assert any other side effects.
/// Failed attempts follow the reaction's <see cref="RetryPolicy"/> on the scenario's clock, so retry delays take no real time.
/// <code>
/// await ReactionScenario.For(new Welcome(), book => book.AddHandlersFrom&lt;Deposit&gt;())
///     .Given("account/alice", new Opened("EUR"))
///     .ThenSent(new Deposit("alice", 5));
/// </code>
/// </remarks>
public sealed class ReactionScenario
{
    private readonly StreamHistory _history = new();
    private readonly ReactionRun _run;

    private ReactionScenario(Type type, IReaction reaction, Action<DaybookBuilder> configure) =>
        _run = new ReactionRun(type, reaction, configure, _history);

    /// <summary>
    /// Creates a test of a reaction. Add events with <c>Given</c>, state the expected commands with <c>ThenSent</c>, and await the result
    /// to run it.
    /// </summary>
    /// <param name="reaction">The reaction.</param>
    /// <param name="configure">Registers the handlers of the commands that it sends; null when it sends none.</param>
    public static ReactionScenario For<TReaction>(TReaction reaction, Action<DaybookBuilder>? configure = null)
        where TReaction : class, IReaction
    {
        ArgumentNullException.ThrowIfNull(reaction);
        return new(typeof(TReaction), reaction, book =>
        {
            configure?.Invoke(book);
            book.AddReaction<TReaction>();
        });
    }

    /// <summary>Adds events to a stream as input for the reaction under test. Events are written in the order of the calls.</summary>
    /// <param name="stream">The stream, for example <c>account/alice</c>.</param>
    /// <param name="events">Its next events.</param>
    public ReactionScenario Given(string stream, params object[] events) => Given(new StreamId(stream), events);

    /// <inheritdoc cref="Given(string, object[])"/>
    public ReactionScenario Given(StreamId stream, params object[] events)
    {
        _history.Add(stream, events);
        return this;
    }

    /// <summary>Delivers all events a second time at the end, as can happen after a crash.</summary>
    /// <remarks>A resent command must keep its id (<see cref="ReactionContext.SendAsync"/>), or it counts as another command.</remarks>
    public ReactionScenario DeliveredTwice()
    {
        _run.DeliversTwice = true;
        return this;
    }

    /// <summary>Expects the reaction to send exactly these commands, in this order.</summary>
    /// <remarks>
    /// Two are equal if they are written as the same JSON. The order does not count for a reaction with a
    /// <see cref="IReaction.Concurrency"/> above 1.
    /// </remarks>
    public ReactionScenario ThenSent(params object[] commands)
    {
        _run.Expected.AddRange(commands);
        return this;
    }

    /// <summary>Expects that no command is sent.</summary>
    public ReactionScenario ThenSentNothing() => this;

    /// <summary>Expects the reaction to fail on an event and stop, with an error message that contains the given text.</summary>
    /// <param name="message">The expected error message, or a part of it.</param>
    public ReactionScenario ThenParked(string message)
    {
        _run.Failures.Parked = message;
        return this;
    }

    /// <summary>
    /// Expects a dead letter: an event that is set aside because the reaction failed to handle it. Call this once per dead letter; an
    /// unexpected one fails the scenario.
    /// </summary>
    /// <param name="message">The expected error message, or a part of it.</param>
    public ReactionScenario ThenDeadLetter(string message)
    {
        ArgumentNullException.ThrowIfNull(message);
        _run.Failures.DeadLetters.Add(message);
        return this;
    }

    /// <summary>
    /// Expects the reaction to make this many attempts to handle an event, including the first. With several events, the highest count is
    /// checked.
    /// </summary>
    /// <exception cref="ArgumentOutOfRangeException">The number is negative.</exception>
    public ReactionScenario ThenAttempts(int attempts)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(attempts);
        _run.Attempts = attempts;
        return this;
    }

    /// <summary>Runs the scenario.</summary>
    /// <exception cref="ScenarioException">
    /// An expectation failed; the message shows expected and actual commands, or the line that failed.
    /// </exception>
    public TaskAwaiter GetAwaiter() => _run.RunAsync().GetAwaiter();
}

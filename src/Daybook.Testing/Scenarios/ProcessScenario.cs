using System.Runtime.CompilerServices;

namespace Daybook.Testing.Scenarios;

/// <summary>
/// Tests a workflow of aggregates, reactions and timers with the production engine. The book is in memory, and its clock advances only when
/// the scenario advances it. After each step, the scenario waits until all work is done. Await the last step to run it.
/// <code>
/// await ProcessScenario.For(book => book.AddHandlersFrom&lt;Place&gt;().AddReaction&lt;OrderSteps&gt;())
///     .When(new Place("o1", 10)).ThenSent(new Charge("o1", 10))
///     .After(TimeSpan.FromMinutes(15)).ThenState&lt;Order&gt;("o1", order => order.Stage == Stage.Failed);
/// </code>
/// </summary>
/// <remarks>
/// If production could deliver pending events in several orders, the scenario delivers the newest first. Use <see cref="InManyOrders"/> to
/// try other orders.
/// </remarks>
public sealed class ProcessScenario
{
    private readonly Action<DaybookBuilder> _configure;
    private readonly IServiceProvider? _services;
    private readonly List<Func<ProcessRun, Task>> _steps = [];
    private ExpectedFailures? _failures;
    private int _runs = 1;
    private bool _expectsStall;

    private ProcessScenario(Action<DaybookBuilder> configure, IServiceProvider? services) =>
        (_configure, _services) = (configure, services);

    /// <summary>
    /// Creates an in-memory workflow test. The callback registers handlers and reactions, as your application does at startup.
    /// </summary>
    /// <param name="configure">The application's registration. Its stores are replaced by memory and never opened. Outlets, tiers, silos,
    /// and projections other than those of documents are left out.</param>
    /// <param name="services">Supplies the constructors of reactions, projections, behaviors and preparations; may be null. The scenario
    /// adds loggers, its clock as <see cref="TimeProvider"/>, and what a host injects from a book, such as read models.</param>
    public static ProcessScenario For(Action<DaybookBuilder> configure, IServiceProvider? services = null)
    {
        ArgumentNullException.ThrowIfNull(configure);
        return new(configure, services);
    }

    /// <summary>Sends a command, and expects it to be accepted.</summary>
    /// <param name="command">The command.</param>
    /// <param name="options">Its options; may be null.</param>
    public ProcessScenario When<TCommand>(TCommand command, CommandOptions? options = null)
        where TCommand : notnull => Act(run => run.SendAsync(CommandStep.Of(command, options), rejection: null));

    /// <summary>Sends a command, and expects it to be rejected.</summary>
    /// <param name="command">The command.</param>
    /// <param name="reason">The expected reason, such as <c>expired</c>.</param>
    public ProcessScenario WhenRejected<TCommand>(TCommand command, string reason)
        where TCommand : notnull => Act(run => run.SendAsync(CommandStep.Of(command, null), reason));

    /// <summary>
    /// Advances the clock, running each timer and retry as it becomes due. The clock starts on 1 January 2026, 00:00 UTC.
    /// </summary>
    /// <exception cref="ArgumentOutOfRangeException">The span is negative.</exception>
    public ProcessScenario After(TimeSpan span)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(span, TimeSpan.Zero);
        return Act(run => run.PassAsync(span));
    }

    /// <summary>
    /// Expects that reactions and timers sent exactly these commands, in any order, since the last step of the test. Commands are compared
    /// as JSON.
    /// </summary>
    public ProcessScenario ThenSent(params object[] commands) => Add(run => run.CheckSent(commands));

    /// <summary>Expects that reactions and timers sent no commands since the last step of the test.</summary>
    public ProcessScenario ThenSentNothing() => ThenSent();

    /// <summary>Expects an aggregate's state to satisfy a predicate.</summary>
    /// <param name="key">The key as it appears in commands.</param>
    /// <param name="holds">The predicate that the state must satisfy.</param>
    /// <param name="text">Filled in by the compiler.</param>
    public ProcessScenario ThenState<TState>(object key, Func<TState, bool> holds,
        [CallerArgumentExpression(nameof(holds))] string text = "")
        where TState : class => Add(run => run.CheckAsync(new StateExpectation<TState>(key, holds, text)));

    /// <summary>Expects that a reaction failed to handle an event with the given error message, and is waiting to retry.</summary>
    /// <remarks>Without this step, a scenario that ends with a pending retry fails.</remarks>
    /// <param name="message">The error message of the last attempt, or a part of it.</param>
    public ProcessScenario ThenRetrying(string message)
    {
        ArgumentNullException.ThrowIfNull(message);
        _expectsStall = true;
        return Add(run => run.CheckRetrying(message));
    }

    /// <summary>
    /// Expects the preceding test step to leave a reaction or projection stopped at an event that it failed to handle. Without this call,
    /// such a stop fails the test.
    /// </summary>
    /// <param name="message">The expected error message, or a part of it.</param>
    /// <exception cref="ScenarioException">There is no step yet.</exception>
    public ProcessScenario ThenParked(string message)
    {
        ArgumentNullException.ThrowIfNull(message);
        FailuresOfLastStep().Parked = message;
        _expectsStall = true;
        return this;
    }

    /// <summary>
    /// Expects the preceding step to produce a dead letter: an event that is set aside because handling it failed. Call this once per dead
    /// letter; an unexpected one fails the scenario.
    /// </summary>
    /// <inheritdoc cref="ThenParked"/>
    public ProcessScenario ThenDeadLetter(string message)
    {
        ArgumentNullException.ThrowIfNull(message);
        FailuresOfLastStep().DeadLetters.Add(message);
        return this;
    }

    /// <summary>
    /// Runs the scenario several times (20 by default), varying the order in which reactions receive events, to find race conditions.
    /// </summary>
    /// <remarks>Only orders that can occur in production are used. Each run has a new book, but the same services.</remarks>
    /// <param name="runs">The number of runs. The default is 20.</param>
    /// <exception cref="ArgumentOutOfRangeException">The number is less than 1.</exception>
    public ProcessScenario InManyOrders(int runs = 20)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(runs, 1);
        _runs = runs;
        return this;
    }

    /// <summary>Runs the scenario.</summary>
    /// <exception cref="ScenarioException">An expectation failed; the message shows the step, or the line that failed.</exception>
    public TaskAwaiter GetAwaiter() => RunAsync().GetAwaiter();

    private async Task RunAsync()
    {
        for (var run = 0; run < _runs; run++)
        {
            try
            {
                // A stalled reaction holds up only its partition. With several, the keys would decide which later events wait.
                await new ProcessRun(run == (_expectsStall ? 0 : 1) ? null : run).RunAsync(_configure, _services, _steps);
            }
            catch (ScenarioException e) when (run > 0)
            {
                throw new ScenarioException($"The result depends on the order of delivery. In run {run + 1} of {_runs}: {e.Message}", e);
            }
        }
    }

    private ExpectedFailures FailuresOfLastStep() =>
        _failures ?? throw new ScenarioException("There is no step yet that could have failed. Begin with When or After.");

    private ProcessScenario Act(Func<ProcessRun, Task> step)
    {
        var failures = _failures = new ExpectedFailures();
        return Add(step).Add(run => run.CheckAsync(failures));
    }

    private ProcessScenario Add(Func<ProcessRun, Task> step)
    {
        _steps.Add(step);
        return this;
    }
}

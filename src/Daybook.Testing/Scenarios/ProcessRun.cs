using System.Text;
using Daybook.Projections;

namespace Daybook.Testing.Scenarios;

/// <summary>Runs a scenario of a process.</summary>
internal sealed class ProcessRun
{
    private readonly SteppedBook _book;
    private readonly FailureCheck _failures;
    private string _step = "";
    private int _before;
    private int _commands;
    private bool _expectsRetry;

    /// <inheritdoc cref="SteppedBook(int?)"/>
    public ProcessRun(int? order) => _failures = new FailureCheck(_book = new(order));

    private DateTimeOffset Now => _book.Clock.GetUtcNow();

    private IReadOnlyList<ProjectionStatus> Statuses => _book.Book.Projections.Status;

    public Task RunAsync(Action<DaybookBuilder> configure, IServiceProvider? services, IEnumerable<Func<ProcessRun, Task>> steps) =>
        _book.RunAsync(new DaybookBuilder(), builder => Register(builder, configure), services, () => RunAsync(steps));

    /// <param name="command">What is sent.</param>
    /// <param name="rejection">Why it should be rejected; null when it should be accepted.</param>
    public async Task SendAsync(CommandStep command, string? rejection)
    {
        Begin($"when {command.Command}");
        var id = new CommandId(new Guid(++_commands, 0, 0, [0, 0, 0, 0, 0, 0, 0xDA, 0x7E]));
        _book.Sent.Own.Add(id);
        var sending = command.SendAsync(_book.Book, id).AsTask();
        await _book.RestAsync();
        await _book.PatientlyAsync(sending);
        var outcome = await sending;
        if (outcome is not Outcome.Accepted and not Outcome.Rejected || (outcome as Outcome.Rejected)?.Reason != rejection)
            throw new ScenarioException("The command should have been " +
                $"{(rejection is null ? "accepted" : $"rejected as '{rejection}'")}, but the outcome was {outcome}.");
        await _book.RestAsync();
    }

    /// <summary>Lets time pass, from one timer or retry to the next.</summary>
    public async Task PassAsync(TimeSpan span)
    {
        Begin($"after {span}");
        for (var until = Now + span; Now < until; await _book.RestAsync())
            _book.Clock.Advance(await UntilNextStopAsync() is { } next && next < until - Now ? next : until - Now);
    }

    public Task CheckAsync(ExpectedFailures expected) => _failures.CheckAsync(expected, Statuses);

    public Task CheckSent(object[] commands)
    {
        string[] expected = [.. commands.Select(SentCommands.Line).Order(StringComparer.Ordinal)],
            actual = [.. _book.Sent.Lines.Skip(_before).Order(StringComparer.Ordinal)];
        if (expected.SequenceEqual(actual))
            return Task.CompletedTask;
        var text = new StringBuilder($"The process did not send what was expected.{FailureCheck.Retries(Statuses)}\n");
        ScenarioReport.Compare(text, expected, actual);
        throw new ScenarioException(text.ToString());
    }

    public Task CheckRetrying(string message)
    {
        _expectsRetry = Statuses.Any(status =>
            status.State == ProjectionState.Retrying && status.Error?.Contains(message, StringComparison.Ordinal) == true);
        return _expectsRetry ? Task.CompletedTask
            : throw new ScenarioException($"A reaction should be retrying after '{message}', but none is.{FailureCheck.Retries(Statuses)}");
    }

    public async Task CheckAsync(StateExpectation state)
    {
        if (await state.CheckAsync(_book.Book) is { } wrong)
            throw new ScenarioException(wrong + FailureCheck.Retries(Statuses));
    }

    private static void Register(DaybookBuilder builder, Action<DaybookBuilder> configure)
    {
        configure(builder);
        if (!BookProbe.SendsTimers(builder))
            builder.AddTimers();
    }

    private async Task RunAsync(IEnumerable<Func<ProcessRun, Task>> steps)
    {
        try
        {
            await _book.RestAsync();
            foreach (var step in steps)
                await step(this);
            if (!_expectsRetry && Statuses.FirstOrDefault(SteppedBook.IsWaiting) is { } waiting)
                throw new ScenarioException($"{waiting.Projection.Label} has not finished at the end of the scenario. Let time pass with " +
                    $"After, or expect that with ThenRetrying.{FailureCheck.Retries(Statuses)}");
        }
        catch (ScenarioException e)
        {
            var hint = _book.Overtaking is { } overtaking ? $"\n{overtaking}" : "";
            throw new ScenarioException($"{_step}\n{e.Message}{hint}", e.InnerException);
        }
    }

    private void Begin(string step) => (_step, _before, _expectsRetry) = ($"{step}, at {Now:u}", _book.Sent.Lines.Count, false);

    /// <summary>The engine sets many timers for its own upkeep. The clock stops at those only while something waits for one.</summary>
    /// <returns>Null if nothing will happen.</returns>
    private async Task<TimeSpan?> UntilNextStopAsync()
    {
        var timer = await BookProbe.NextTimerAsync(_book.Sink, _book.Book.Partitions.Count) - Now;
        var isWaiting = timer <= TimeSpan.Zero || Statuses.Any(SteppedBook.IsWaiting);
        return isWaiting ? _book.Clock.UntilNextTimer() : timer;
    }
}

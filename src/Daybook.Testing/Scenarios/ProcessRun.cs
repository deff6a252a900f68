using System.Text;
using Daybook.Projections;
using Daybook.Projections.Memory;
using Daybook.Testing.Time;

namespace Daybook.Testing.Scenarios;

/// <summary>Runs a scenario of a process, on a book of one partition.</summary>
internal sealed class ProcessRun
{
    private const int MostRounds = 1000;
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(30);
    private readonly Book _book;
    private readonly ManualTime _clock;
    private readonly SentCommands _sent;
    private readonly IProjectionSink _sink;
    private string _step = "";
    private int _before;
    private int _commands;

    private ProcessRun(Book book, ManualTime clock, SentCommands sent, IProjectionSink sink) =>
        (_book, _clock, _sent, _sink) = (book, clock, sent, sink);

    public static async Task RunAsync(Action<DaybookBuilder> configure, IServiceProvider? services,
        IEnumerable<Func<ProcessRun, Task>> steps)
    {
        var (sink, clock, sent) = (new MemoryProjections(), new ManualTime(), new SentCommands());
        var builder = new DaybookBuilder().UseMemory().UseProjectionSink(_ => new(sink)).AddTimers();
        configure(builder);
        await using var book = await builder.AddBehavior<SentCommands>().Configure(o => o.Partitions = 1)
            .OpenAsync(new Instances(services, sent), clock);
        var run = new ProcessRun(book, clock, sent, sink);
        foreach (var step in steps)
            await step(run);
    }

    /// <param name="command">What is sent.</param>
    /// <param name="rejection">Why it should be rejected; null when it should be accepted.</param>
    public async Task SendAsync(CommandStep command, string? rejection)
    {
        Begin($"when {command.Command}");
        var id = new CommandId(new Guid(++_commands, 0, 0, [0, 0, 0, 0, 0, 0, 0xDA, 0x7E]));
        _sent.Own.Add(id);
        var outcome = await command.SendAsync(_book, id);
        if (outcome is not Outcome.Accepted and not Outcome.Rejected || (outcome as Outcome.Rejected)?.Reason != rejection)
            throw Wrong($"The command should have been {(rejection is null ? "accepted" : $"rejected as '{rejection}'")}, but the " +
                $"outcome was {outcome}.");
        await RestAsync();
    }

    /// <summary>Lets time pass, from one timer to the next.</summary>
    public async Task PassAsync(TimeSpan span)
    {
        Begin($"after {span}");
        var until = _clock.GetUtcNow() + span;
        while (await RestAsync() is { } next && next <= until)
            _clock.Advance(next - _clock.GetUtcNow());
        _clock.Advance(until - _clock.GetUtcNow());
        await RestAsync();
    }

    public Task CheckSent(object[] commands)
    {
        string[] expected = [.. commands.Select(SentCommands.Line).Order(StringComparer.Ordinal)],
            actual = [.. _sent.Lines.Skip(_before).Order(StringComparer.Ordinal)];
        if (expected.SequenceEqual(actual))
            return Task.CompletedTask;
        var text = new StringBuilder("The process did not send what was expected.\n");
        ScenarioReport.Compare(text, expected, actual);
        throw Wrong(text.ToString());
    }

    public async Task CheckAsync(StateExpectation state)
    {
        if (await state.CheckAsync(_book) is { } wrong)
            throw Wrong(wrong);
    }

    private void Begin(string step) => (_step, _before) = ($"{step}, at {_clock.GetUtcNow():u}", _sent.Lines.Count);

    /// <summary>Waits until every event was handled and no timer is due.</summary>
    /// <returns>When the next timer is due; null when none is pending.</returns>
    private async Task<DateTimeOffset?> RestAsync()
    {
        for (var rounds = 0; rounds < MostRounds; rounds++)
        {
            var head = _book.Partitions[0].Head ?? default;
            await HandledAsync(head);
            var next = await BookProbe.NextTimerAsync(_sink);
            if (next <= _clock.GetUtcNow())
                await PatientlyAsync(new BookProbe(_book).WaitForRecordAsync(head));
            else if (_book.Partitions[0].Head == head)
                return next;
        }
        throw Wrong($"The process does not come to rest: its commands lead to further ones, {MostRounds} times by now.");
    }

    private async Task HandledAsync(JournalOffset head)
    {
        foreach (var projection in head.Value > 0 ? _book.Projections.Registered : [])
        {
            try
            {
                await PatientlyAsync(_book.Projections.WaitForAsync(projection.Name, new Position(default, head.Plus(-1))).AsTask());
            }
            catch (DaybookException e) when (e.Code == ErrorCode.PoisonEvent)
            {
                throw Wrong($"{projection.Label} was parked: {e.Message}{UserCode.LineOf(e)}", e);
            }
        }
    }

    private async Task PatientlyAsync(Task task)
    {
        try
        {
            await task.WaitAsync(s_patience, TimeProvider.System);
        }
        catch (TimeoutException e)
        {
            var errors = _book.Projections.Status.Select(status => status.Error).OfType<string>();
            throw Wrong($"The process did not come to rest within {s_patience.TotalSeconds} s. {string.Join(' ', errors)}", e);
        }
    }

    private ScenarioException Wrong(string what, Exception? cause = null) => new($"{_step}\n{what}", cause);
}

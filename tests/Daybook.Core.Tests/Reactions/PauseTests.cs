using System.Text;
using Daybook.Coordination;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Memory;
using Daybook.Projections;

namespace Daybook.Core.Tests.Reactions;

public sealed class PauseTests
{
    private const string Charge = ProgressBook.Reaction;

    [Fact]
    public void Pause_outlasts_a_restart_and_resuming_delivers_the_backlog_once() => ProgressBook.Run(async book =>
    {
        await book.OpenAsync();
        await book.OrderAsync(1);
        await book.Book.Admin.PauseConsumerAsync(Charge, "Ticket 7");
        await book.OrderAsync(2);
        await book.OpenAsync();
        await book.OrderAsync(3);
        await book.WaitAsync(300);

        Assert.Equal([1], book.Charged);
        Assert.Equal((ProjectionState.Paused, 2, false), (book.Status.State, book.Status.Lag, book.Status.IsOverdue));
        Assert.Equal("Ticket 7", Assert.Single(await book.Book.Admin.ListPausedConsumersAsync()).Reason);
        Assert.Contains("(Ticket 7)", (string)ProgressWatch.FindingsOf(book.Book)[$"consumer {Charge}"], StringComparison.Ordinal);
        Assert.Empty(ProgressWatch.Look(book.Book));

        await book.Book.Admin.ResumeConsumerAsync(Charge);
        await book.IgnoreAsync();
        Assert.Equal([1, 2, 3], book.Charged);
        Assert.Empty(ProgressWatch.FindingsOf(book.Book));
        Assert.Empty(await book.Book.Admin.ListPausedConsumersAsync());
    });

    [Fact]
    public void Pause_holds_back_only_the_events_that_are_not_handled() => ProgressBook.Run(async book =>
    {
        await book.OpenAsync();
        await book.OrderAsync(1);
        await book.Book.Admin.PauseConsumerAsync(Charge);
        await book.SettleAsync();

        await book.OrderAsync(2);

        await AssertRefusedAsync(ErrorCode.InvalidArgument, "ResumeConsumerAsync", book.SettleAsync);
    });

    [Fact]
    public void Paused_projection_holds_back_retention_in_a_program_that_does_not_run_it() => ProgressBook.Run(async book =>
    {
        await book.OpenAsync();
        await book.OrderAsync(1);
        await PauseRecord.AddAsync(book.Records, new("totals", book.Book.Time.GetUtcNow(), null), default);
        await book.OpenAsync();

        await AssertRefusedAsync(ErrorCode.InvalidArgument, "ResumeConsumerAsync(\"totals\")", book.SettleAsync);

        await book.Book.Admin.ResumeConsumerAsync("totals");
        await book.SettleAsync();
    });

    [Fact]
    public void Pause_ends_the_retries_of_a_failing_event() => ProgressBook.Run(async book =>
    {
        await book.OpenAsync();
        book.IsServiceDown = true;
        await book.OrderAsync(1);
        await book.Book.Admin.PauseConsumerAsync(Charge);
        book.IsServiceDown = false;
        await book.WaitAsync(300);
        Assert.Empty(book.Charged);
        Assert.Empty(ProgressWatch.Look(book.Book));

        await book.Book.Admin.ResumeConsumerAsync(Charge);
        await book.IgnoreAsync();
        Assert.Equal([1], book.Charged);
    });

    [Fact]
    public void Book_polls_only_while_something_is_paused_and_so_notices_a_resume_that_nobody_tells() => ProgressBook.Run(async book =>
    {
        await book.OpenAsync();
        await book.WaitAsync(120);
        var idle = await RequestsInAMinuteAsync();
        await book.Book.Admin.PauseConsumerAsync(Charge);
        Assert.InRange(await RequestsInAMinuteAsync() - idle, 11, 13);

        await PauseRecord.RemoveAsync(book.Records, Charge, default);
        await book.WaitAsync(60);

        Assert.Equal(ProjectionState.Running, book.Status.State);
        Assert.Equal(idle, await RequestsInAMinuteAsync());

        async Task<int> RequestsInAMinuteAsync()
        {
            var before = book.Records.Requests;
            await book.WaitAsync(60);
            return book.Records.Requests - before;
        }
    });

    [Fact]
    public void Bad_input_names_the_remedy_and_pauses_nothing() => ProgressBook.Run(async book =>
    {
        book.Adding = builder => builder.AddTimers();
        await book.OpenAsync();
        var admin = book.Book.Admin;

        await AssertRefusedAsync(ErrorCode.UnknownType, $"It has: '{Charge}'.", () => admin.PauseConsumerAsync("charge").AsTask());
        await AssertRefusedAsync(ErrorCode.UnknownType, $"'{Charge}'", () => admin.ResumeConsumerAsync("charge").AsTask());
        await AssertRefusedAsync(ErrorCode.InvalidArgument, "subscribers", () => admin.PauseConsumerAsync("subscription:a").AsTask());
        await AssertRefusedAsync(ErrorCode.InvalidArgument, "200", () => admin.PauseConsumerAsync(Charge, new('x', 201)).AsTask());
        foreach (var (name, _) in book.Book.Projections.Registered.Where(id => id.Name != Charge))
            await AssertRefusedAsync(ErrorCode.InvalidArgument, "engine", () => admin.PauseConsumerAsync(name).AsTask());
        await admin.ResumeConsumerAsync(Charge);

        Assert.Null(await book.Records.ReadAsync(BookKeys.Pauses));
    });

    [Theory, InlineData(true), InlineData(false)]
    public void Removed_reaction_loses_its_pause_when_it_is_retired_or_resumed(bool retires) => ProgressBook.Run(async book =>
    {
        await book.OpenAsync();
        await book.Book.Admin.PauseConsumerAsync(Charge);
        await book.OpenAsync(reacts: false);

        await (retires ? book.Book.Admin.RetireReactionAsync("charge") : book.Book.Admin.ResumeConsumerAsync(Charge));

        Assert.Empty(await book.Book.Admin.ListPausedConsumersAsync());
    });

    [Theory]
    [InlineData("{}"), InlineData("["), InlineData("""{"format":1,"revision":1,"consumers":[null]}"""), InlineData("""{"format":2}""")]
    public void Unreadable_record_stops_consumers_but_not_commands(string stored) => ProgressBook.Run(async book =>
    {
        var record = await book.Records.CreateAsync(BookKeys.Pauses, Encoding.UTF8.GetBytes(stored));
        await book.OpenAsync();
        await book.OrderAsync(1);
        Assert.Empty(book.Charged);
        Assert.Contains("list of pauses", ProgressWatch.FindingsOf(book.Book));

        await book.Records.DeleteAsync(record.Key, record.Version);
        await book.WaitAsync(6);
        Assert.Equal([1], book.Charged);
    });

    [Fact]
    public async Task Record_has_its_golden_bytes()
    {
        const string Golden = """
            {"format":1,"revision":4,"consumers":[{"name":"balances","since":"2026-01-01T00:00:00+00:00"},
            {"name":"reaction:mail","since":"2026-01-01T00:00:00+00:00","reason":"Ticket 7"}]}
            """;
        var coordinator = new MemoryCoordinator();
        await coordinator.CreateAsync(BookKeys.Naming, NamingRecord.ToBytes(BookNaming.Exact, new StoredLevel(BookLevels.V06)));
        var since = new DateTimeOffset(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);
        StoredPause[] pauses = [new("balances", since, null), new("reaction:mail", since, "Ticket 7")];

        foreach (var pause in (StoredPause[])[pauses[1], new("gone", since, null), pauses[0], pauses[1] with { Reason = "again" }])
            await PauseRecord.AddAsync(coordinator, pause, default);
        await PauseRecord.RemoveAsync(coordinator, "gone", default);

        Assert.Equal(Golden.ReplaceLineEndings(""), Encoding.UTF8.GetString((await coordinator.ReadAsync("pauses"))!.Value.Span));
        Assert.Equal(pauses, (await PauseRecord.ReadAsync(coordinator, default)).Consumers);
    }

    internal static async Task AssertRefusedAsync(ErrorCode code, string text, Func<Task> call)
    {
        var error = await Assert.ThrowsAsync<DaybookException>(call);
        Assert.Contains(text, error.Message, StringComparison.Ordinal);
        Assert.Equal(code, error.Code);
    }
}

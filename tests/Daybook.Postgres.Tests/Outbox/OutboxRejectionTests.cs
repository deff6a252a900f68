using Daybook.EntityFrameworkCore;
using Daybook.Servers;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;

namespace Daybook.Postgres.Tests.Outbox;

public sealed class OutboxRejectionTests
{
    [Fact]
    public async Task Expected_rejections_are_outcomes_without_letters()
    {
        await using var club = new ClubHost();
        await club.StartAsync(book: book => book.AddHandlers(typeof(DiaryHandlers)).ExpectOutboxRejections<Amend>("ended", "no-entry"));
        await club.RelayAsync(new Amend("ann", "a"));
        await club.RelayAsync(new Jot("ann", "."));

        Assert.True(await club.RelayAsync(new Amend("ann", "b")) is Outcome.Rejected { Reason: "ended" });
        club.Doorman.Rejects = true;
        Assert.True(await club.RelayAsync(new Amend("ann", "c")) is Outcome.Rejected { Reason: "no-entry" });
        Assert.Matches("not-found", (await club.LetterAsync()).Error);
    }

    [Fact]
    public async Task Handler_runs_in_the_tenant_and_is_repeated_only_after_a_transient_error()
    {
        await using var club = new ClubHost();
        var calls = 0;
        await club.StartAsync(book: book => book.AddHandlers(typeof(DiaryHandlers)).HandleOutboxRejections<Amend>(async (rejected, token) =>
        {
            if (++calls != 2)
                throw calls == 1 ? new TimeoutException() : new InvalidOperationException("a bug");
            var own = rejected.Services.GetRequiredService<ClubDb>();
            own.Add(new ClubMember { Id = $"{club.Book.GetCurrentTenant()} {rejected.Command.Diary} {rejected.Reason}" });
            return await own.SaveChangesAsync(token) > 0;
        }));

        using (club.Book.EnterTenant("north"))
            await club.RelayAsync(new Amend("ann", "a"));
        await Wait.UntilAsync(async () => (await club.RowsAsync()).Count == 0, "the handler finished");
        await club.RelayAsync(new Amend("bob", "a"));
        await Wait.UntilAsync(async () => (await club.RowsAsync()).Count == 0, "the handler finished");

        await using var db = club.Open();
        Assert.Equal("north ann not-found", (await db.Members.SingleAsync()).Id);
        Assert.Matches("diary/bob", (await club.LetterAsync()).Error);
        Assert.Matches("handler for the rejection .* a bug", string.Join('\n', club.Log.Lines));
    }

    [Fact]
    public async Task Outcome_does_not_wait_for_the_handler_but_dismissing_does()
    {
        await using var club = new ClubHost();
        var handled = new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously);
        await club.StartAsync(book: book => book.AddHandlers(typeof(DiaryHandlers))
            .Configure(options => options.RequestTimeout = 2 * Wait.Limit)
            .HandleOutboxRejections<Amend>(async (_, token) => await handled.Task.WaitAsync(token)));
        var queued = await club.QueueAsync(new Amend("ann", "a"));

        Assert.True(await queued.OutcomeAsync().AsTask().WaitAsync(Wait.Limit) is Outcome.Rejected { Reason: "not-found" });
        var dismissed = queued.DismissAsync().AsTask();
        handled.SetResult(false);

        Assert.True(await dismissed);
    }

    [Fact]
    public async Task Rejection_without_room_for_its_letter_holds_back_nothing_and_stays_rejected()
    {
        await using var club = new ClubHost { Doorman = { Rejects = true } };
        await club.StartAsync(book: OneLetter);
        await club.RelayAsync(new Jot("ann", "x"));
        Assert.True(await club.RelayAsync(new Jot("ann", "y")) is Outcome.Rejected { Reason: "no-entry" });
        club.Doorman.Rejects = false;
        await club.StartAsync(book: OneLetter);
        await using var db = club.Open();
        db.Enqueue(new Amend("ann", "z"));
        db.Enqueue(new Jot("ann", "a"));
        await db.SaveChangesAsync();
        await club.EmptiedAsync();
        Assert.Equal(2, (await club.RowsAsync()).Count);

        var letter = await club.LetterAsync();
        await club.Book.DeadLetters.DropAsync("outbox", letter.Stream, letter.Version);

        await Wait.UntilAsync(async () => (await club.RowsAsync()).Count == 1, "a row became a letter");
        Assert.Equal("a", await club.TextAsync("ann"));

        static void OneLetter(DaybookBuilder book) =>
            book.AddHandlers(typeof(DiaryHandlers)).ConfigureProjections(options => options with { MaxDeadLetters = 1 });
    }
}

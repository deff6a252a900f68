using Daybook.EntityFrameworkCore;

namespace Daybook.Postgres.Tests.Outbox;

public sealed class OutboxLetterTests
{
    [Fact]
    public async Task Rejection_is_the_outcome_and_a_dead_letter_whose_replay_is_decided_again()
    {
        await using var club = new ClubHost();
        await club.StartAsync();
        var rejected = Assert.IsType<Outcome.Rejected>(await club.RelayAsync(new Amend("ann", "b")));
        var letter = await club.LetterAsync();
        Assert.Equal((rejected.CommandId.Value, "The command for 'diary/ann' was rejected as 'not-found'."), (letter.Id, letter.Error));
        Assert.Equal("has 1 dead letters to replay or drop", ProgressWatch.FindingsOf(club.Book)["outbox"]);
        Assert.False((await club.ReplayAsync(letter)).Succeeded);

        await club.RelayAsync(new Jot("ann", "a"));
        Assert.True((await club.ReplayAsync(letter)).Succeeded);
        await club.RelayAsync(new Amend("ann", "b"), rejected.CommandId); // as from a restored database
        Assert.True((await club.ReplayAsync(await club.LetterAsync())).Succeeded);

        Assert.Equal("ab", await club.TextAsync("ann"));
        Assert.DoesNotContain("outbox", ProgressWatch.FindingsOf(club.Book).Keys);
    }

    [Fact]
    public async Task Failures_reach_the_caller_and_are_kept_without_personal_data()
    {
        await using var club = new ClubHost();
        await club.StartAsync();
        var failure = await Assert.ThrowsAsync<DaybookException>(() => club.RelayAsync(new Sign("ann", "Annabel")));
        var letter = await club.LetterAsync();
        Assert.Equal(ErrorCode.HandlerFailed, failure.Code);
        Assert.Matches("has no diary", letter.Error);
        Assert.DoesNotMatch("Annabel", letter.Error);

        var id = (await club.RelayAsync(new Jot("ann", "a"))).CommandId;
        Assert.True((await club.ReplayAsync(letter)).Succeeded);
        Assert.Equal("a7", await club.TextAsync("ann"));

        var reused = await Assert.ThrowsAsync<DaybookException>(() => club.RelayAsync(new Jot("ann", "other"), id));
        Assert.Equal((ErrorCode.CommandIdReused, id.Value), (reused.Code, (await club.LetterAsync()).Id));
    }

    [Fact]
    public async Task Rejected_row_waits_while_there_is_no_room_for_its_letter()
    {
        await using var club = new ClubHost { Doorman = { Rejects = true } };
        await club.StartAsync(book: book => book.AddHandlers(typeof(DiaryHandlers))
            .ConfigureProjections(o => o with { MaxDeadLetters = 1 }));
        var first = await club.QueueAsync(new Jot("ann", "a"));
        Assert.True(await first.OutcomeAsync() is Outcome.Rejected { Reason: "no-entry" });

        await club.QueueAsync(new Jot("ann", "b"));
        await club.BlockedAsync("no room");

        Assert.Single(await club.RowsAsync());
        Assert.True(await first.DismissAsync());
        Assert.False(await first.DismissAsync());
        var log = string.Join('\n', club.Log.Lines);
        Assert.Matches($"Command {first.Id.Value} of the outbox became the dead letter", log);
        Assert.Matches("letters of the outbox use 1 of 1", log);
        Assert.DoesNotMatch("(?i)reaction 'outbox'", log);
    }

    [Fact]
    public async Task Transient_failure_holds_back_the_rest_of_its_transaction_and_its_aggregate()
    {
        await using var club = new ClubHost { Doorman = { Holds = command => command is Jot { Text: "b" } } };
        await club.StartAsync();
        await using (var db = club.Open())
        {
            "abc".ToList().ForEach(letter => db.Enqueue(new Jot("ann", $"{letter}")));
            await db.SaveChangesAsync();
        }
        await club.BlockedAsync("The doorman is away");
        await club.QueueAsync(new Jot("ann", "x"));
        await club.RelayAsync(new Jot("bob", "y"));

        await club.ReleaseAsync();

        Assert.Equal("abcx", await club.TextAsync("ann"));
    }

    [Fact]
    public async Task Release_that_would_misread_a_waiting_command_keeps_it_as_a_dead_letter()
    {
        await using var club = new ClubHost { Doorman = { Holds = _ => true } };
        await club.StartAsync();
        await club.QueueAsync(new Jot("ann", "a"));

        await club.StartAsync(book: book => book.AddHandlers(typeof(NextRelease)));
        await club.BlockedAsync("failed:"); // it first waits for a rolling deploy
        Assert.Empty(await club.Book.DeadLetters.ListAsync());
        await club.ChangeRowAsync(entry => entry with { At = entry.At.AddHours(-1) });
        await club.ReleaseAsync(book => book.AddHandlers(typeof(NextRelease)));

        Assert.Matches("(?i)words", (await club.LetterAsync()).Error);
        Assert.Null(await club.TextAsync("ann"));
    }

    public static class NextRelease
    {
        public static Decision Handle(Jot c, Diary? diary) => Decision.Emit(new DiaryNoted(c.Words ?? "lost"));

        public sealed record Jot(string Diary, string? Words = null);
    }
}

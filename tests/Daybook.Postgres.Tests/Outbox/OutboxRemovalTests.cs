using Daybook.Core.Features;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Servers;

namespace Daybook.Postgres.Tests.Outbox;

[Slow]
public sealed class OutboxRemovalTests
{
    private const string Card = "4111-1111-1111-1111";

    [Fact]
    public async Task Personal_data_of_a_waiting_row_is_encrypted_and_erased_with_its_subject()
    {
        await using var club = new ClubHost { Doorman = { Holds = command => command is Sign } };
        await club.StartAsync();
        foreach (var diary in new[] { "ann", "bob" })
        {
            await club.RelayAsync(new Jot(diary, "a"));
            await club.QueueAsync(new Sign(diary, "Annabel"));
        }
        Assert.Equal(2, (await club.RowsAsync()).Count(row => !row.Contains("Annabel", StringComparison.Ordinal)));

        await club.Book.PersonalData.ForgetAsync(new("diary/ann"));
        await club.ReleaseAsync();

        Assert.Equal(("a0", "a7"), (await club.TextAsync("ann"), await club.TextAsync("bob")));
    }

    [Fact]
    public async Task Redaction_edits_only_commands_that_name_a_redacted_stream()
    {
        await using var club = new ClubHost();
        await club.StartAsync();
        await club.RelayAsync(new Jot("ann", Card));
        await club.RelayAsync(new Amend("bob", Card));
        club.Doorman.Holds = _ => true;
        await club.QueueAsync(new Jot("ann", Card));
        await club.QueueAsync(new Jot(Card, Card));

        await club.Book.Admin.RedactAsync(new(new("diary/ann"), [1], [new("text", "#")], "a test")).AsTask().WaitAsync(Wait.Limit);
        await club.ReleaseAsync();
        await club.RelayAsync(new Jot("bob", "b"));
        await club.ReplayAsync(await club.LetterAsync());

        Assert.Equal(("##", "b" + Card, Card), (await club.TextAsync("ann"), await club.TextAsync("bob"), await club.TextAsync(Card)));
    }

    [Fact]
    public async Task Rows_of_a_suspended_tenant_wait_and_are_deleted_with_it()
    {
        await using var club = new ClubHost { Doorman = { Holds = command => command is Jot { Diary: "held" } } };
        await club.StartAsync();
        using (club.Book.EnterTenant("north"))
        {
            await club.RelayAsync(new Jot("ann", "a"));
            await club.RelayAsync(new Amend("bob", "b"));
        }
        await club.Book.Admin.SuspendTenantAsync("north");
        QueuedCommand waiting;
        using (club.Book.EnterTenant("north"))
        {
            waiting = await club.QueueAsync(new Jot("ann", "c"));
            await club.QueueAsync(new Jot("held", "d"));
        }
        await club.QueueAsync(new Jot("held", "kept"));
        await club.RelayAsync(new Jot("ann", "e"));
        Assert.Equal(3, (await club.RowsAsync()).Count);

        await club.Book.Admin.DeleteTenantAsync("north").AsTask().WaitAsync(Wait.Limit);

        Assert.Matches("kept", Assert.Single(await club.RowsAsync()));
        Assert.Empty(await club.Book.DeadLetters.ListAsync());
        Assert.Equal(ErrorCode.TenantDeleted, (await Assert.ThrowsAsync<DaybookException>(() => waiting.OutcomeAsync().AsTask())).Code);
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task Redaction_edits_a_large_letter_even_if_a_crash_has_torn_it(bool isTorn)
    {
        await using var club = new ClubHost();
        await club.StartAsync();
        await club.RelayAsync(new Jot("ann", Card));
        club.Doorman.Rejects = true;
        var padding = new string(' ', 20_000);
        await club.RelayAsync(new Jot("ann", Card + padding));
        club.Doorman.Rejects = false;
        var coordinator = club.Book.Storage.Value!.Coordinator;
        var store = new LetterStore(coordinator);
        var listed = Assert.Single(await store.ListAsync(default));
        if (isTorn)
        {
            var parts = LetterContent.Split(await store.ReadEventAsync(listed.Key, (await store.ReadAsync(listed.Key, default))!, default));
            await new LetterRewrite(coordinator, listed).StageAsync(parts, default);
            await store.ReplaceAsync(listed, [parts[0], ""], error => error, default);
        }

        await club.Book.Admin.RedactAsync(new(new("diary/ann"), [1], [new("text", "#")], "a test")).AsTask().WaitAsync(Wait.Limit);

        Assert.InRange(Assert.Single(await store.ListAsync(default)).Size, 1, 2);
        Assert.True((await club.ReplayAsync(await club.LetterAsync())).Succeeded);
        Assert.DoesNotMatch(Card, await club.TextAsync("ann"));
    }

    [Fact]
    public async Task Suspended_rows_do_not_hold_up_settling_nor_damaged_ones_a_deletion()
    {
        await using var club = new ClubHost();
        await club.StartAsync();
        await club.Book.ForTenant("north").SendAsync(new Jot("ann", "a"), ClubHost.NewId());
        await club.Book.Admin.SuspendTenantAsync("north");
        using (club.Book.EnterTenant("north"))
            await club.QueueAsync(new Jot("ann", "b"));
        await club.EmptiedAsync();
        await club.InsertAsync("x", "{");

        await club.Book.Admin.DeleteTenantAsync("north").AsTask().WaitAsync(Wait.Limit);

        Assert.Equal("{", Assert.Single(await club.RowsAsync()));
    }

    [Fact]
    public async Task Copy_of_a_book_changes_no_row()
    {
        await using var club = new ClubHost { Doorman = { Holds = _ => true } };
        await club.StartAsync();
        await club.QueueAsync(new Jot("ann", "a"));
        await SideEffectRecord.TurnOffAsync(club.Book.Storage.Value!.Coordinator, BookNaming.Exact, club.Book.Level.Value, default);
        await club.StartAsync();
        var removal = new OutboxRemoval(club.Book, club.Book.Features.Services.Find<BookOutboxes>()!);
        var deletion = club.Book.Removals.Create(new DeletionPlan(["diary/ann"], null, default).ToOrder(), BookOutboxes.Lead);

        var error = await Assert.ThrowsAsync<DaybookException>(
            () => removal.EditAsync(club.Book.OwnerOf(BookOutboxes.Lead), deletion, default).AsTask());

        Assert.Matches("copy of a book", error.Message);
        Assert.Single(await club.RowsAsync());
    }
}

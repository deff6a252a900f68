using Daybook.Servers;

namespace Daybook.Postgres.Tests.Outbox;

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
    public async Task Redaction_edits_rows_and_letters_but_keeps_their_aggregates()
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

        Assert.Equal(("##", "b#", "#"), (await club.TextAsync("ann"), await club.TextAsync("bob"), await club.TextAsync(Card)));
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
}

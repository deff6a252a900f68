using Daybook.Servers;

namespace Daybook.Postgres.Tests.Outbox;

/// <summary>A restore of the application's database brings back rows that were already sent.</summary>
public sealed class OutboxRestoreTests
{
    private const string Key = "00064748462040000123456789abcdef-000000001", Card = "4111-1111-1111-1111";

    [Theory, InlineData(false), InlineData(true)]
    public async Task Dropped_failure_is_decided_again_only_by_a_replay(bool isIdGiven)
    {
        await using var club = new ClubHost { Doorman = { Holds = _ => true } };
        await club.StartAsync();
        await club.QueueAsync(new Sign("ann", "Annabel"), isIdGiven ? ClubHost.NewId() : null);
        var row = Assert.Single(await club.RowsAsync());
        await club.ReleaseAsync();
        var dropped = await club.LetterAsync();
        Assert.True(await club.Book.DeadLetters.DropAsync("outbox", dropped.Stream, dropped.Version));
        await club.RelayAsync(new Jot("ann", "a")); // the command would now be accepted

        await club.InsertAsync(Key, row);
        await club.ReleaseAsync();

        Assert.Equal("a", await club.TextAsync("ann"));
        Assert.True((await club.ReplayAsync(await club.LetterAsync())).Succeeded);
        Assert.Equal("a7", await club.TextAsync("ann"));
    }

    [Fact]
    public async Task Row_with_a_given_id_is_a_retry_although_a_redaction_has_changed_it()
    {
        await using var club = new ClubHost { Doorman = { Holds = _ => true } };
        await club.StartAsync();
        await club.QueueAsync(new Jot("ann", Card), ClubHost.NewId());
        var row = Assert.Single(await club.RowsAsync());
        await club.ReleaseAsync();

        await club.Book.Admin.RedactAsync(new(new("diary/ann"), [1], [new("text", "#")], "a test")).AsTask().WaitAsync(Wait.Limit);
        await club.InsertAsync(Key, row.Replace(Card, "#", StringComparison.Ordinal));
        await club.ReleaseAsync();

        Assert.Empty(await club.Book.DeadLetters.ListAsync());
        Assert.Equal("#", await club.TextAsync("ann"));
    }
}

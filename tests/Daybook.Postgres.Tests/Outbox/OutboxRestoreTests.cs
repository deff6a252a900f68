using Daybook.Core.Features;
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

    [Theory, InlineData(true), InlineData(false)]
    public async Task Replay_under_a_given_id_counts_only_for_the_command_that_was_replayed(bool isSame)
    {
        await using var club = new ClubHost();
        await club.StartAsync();
        var (id, failing) = (ClubHost.NewId(), new Sign("ann", "Annabel"));
        var first = await club.QueueAsync(failing, id);
        await club.EmptiedAsync();
        Assert.True(await first.DismissAsync());
        await club.RelayAsync(new Jot("ann", "a"));
        await club.QueueAsync(isSame ? failing : (object)new Jot("ann", "b"), id);
        await club.EmptiedAsync();

        Assert.True((await club.ReplayAsync(await club.LetterAsync())).Succeeded);

        Assert.Equal(isSame, await first.OutcomeAsync() is Outcome.Accepted);
        Assert.Equal(isSame, await club.RelayAsync(failing, id) is Outcome.Accepted); // as from a restored database
        Assert.Equal(isSame ? 0 : 1, (await club.Book.DeadLetters.ListAsync()).Count);
        Assert.Equal(isSame ? "a7" : "ab", await club.TextAsync("ann"));
    }

    [Fact]
    public async Task Failure_is_found_among_the_rejections_of_its_user()
    {
        await using var club = new ClubHost();
        await club.StartAsync();
        await club.QueueAsync(new Sign("ann", "Annabel"), options: new() { User = "u1" });
        await club.EmptiedAsync();

        var partitions = club.Book.Client.Partitions;
        var query = new RejectedQuery(partitions.Map.Of(new StreamId("diary/ann")), 100)
        {
            Filter = RejectedFilter.All with { User = "u1" },
        };

        Assert.Equal("dead-lettered", Assert.Single((await partitions.QueryAsync(query, default)).Commands).Reason);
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

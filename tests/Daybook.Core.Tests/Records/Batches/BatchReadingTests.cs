using Daybook.Core.Log;
using Daybook.Core.Tests.Engine;

using static Daybook.Core.Tests.Records.Batches.HandBook;

namespace Daybook.Core.Tests.Records.Batches;

/// <summary>What readers and new owners make of journals with batches.</summary>
public sealed class BatchReadingTests
{
    private static readonly StreamId s_alice = new(Alice);

    [Fact]
    public async Task Streams_and_feed_show_the_committed_members_at_their_commits()
    {
        var book = await CreateAsync();
        await book.Participant.Prepare(1, Alice).Prepare(2, Alice, Carol).RollAsync();
        book.Participant.Prepare(3, Alice, Carol).Commit(1, 2).Abort(3).Prepare(4, Carol).Prepare(5, Alice, Carol).Commit(4, 5);
        var replayed = await (await book.CloseAsync()).ReplayAsync();
        string[] alice = ["alice 1 at 3", "alice 2 at 4", "alice 3 at 9"], carol = ["carol 3 at 9", "carol 2 at 8", "carol 1 at 4"];
        Assert.Equal(alice, await replayed.ReadAsync(s_alice, 1).Select(Describe).ToArrayAsync());
        Assert.Equal(carol, await replayed.ReadBackwardsAsync(new StreamId(Carol)).Select(Describe).ToArrayAsync());

        await using var feed = new FeedCursor(replayed.Id, book.Participant.Reader, default);
        Assert.Equal([alice[0], alice[1], carol[2], carol[1], alice[2], carol[0]],
            (await feed.ReadAsync(book.Participant.Next, 100, default))!.Events.Select(Describe));
    }

    /// <summary>Nearly every entry that the search looks at begins with a follower, which does not know the record before it.</summary>
    [Theory]
    [InlineData(1)]
    [InlineData(333)]
    [InlineData(700)]
    public async Task Long_stream_of_batches_is_read_from_far_back(int from)
    {
        const int Versions = 1200;
        var book = await CreateAsync();
        foreach (var batch in Enumerable.Range(1, Versions).Chunk(100))
        {
            foreach (var number in batch)
            {
                if (number % 10 == 0)
                    await book.Participant.FlushAsync();
                book.Participant.Prepare(number, Alice);
            }
            book.Participant.Commit(batch);
        }
        var replayed = await (await book.CloseAsync()).ReplayAsync();
        Assert.Equal(Enumerable.Range(from, Versions - from + 1), await VersionsAsync(replayed.ReadAsync(s_alice, from)));
        Assert.Equal(Enumerable.Range(1, from).Reverse(),
            await VersionsAsync(replayed.Reader.BackwardsAsync(Alice, await replayed.ViewOfAsync(s_alice, default), from, default)));
    }

    [Fact]
    public async Task Standby_that_has_followed_half_a_batch_continues_with_the_rest()
    {
        var (_, _, participant) = await CreateAsync();
        var recovery = new PartitionRecovery(10, warning => throw warning);
        await participant.Prepare(1, Alice).Prepare(2, Alice).RollAsync();
        await recovery.ContinueAsync(participant.Reader, participant.Next, default);
        Assert.Equal(2, recovery.Next.Value);
        await participant.Prepare(3, Alice).Prepare(4, Alice).Commit(1, 2).CloseAsync();
        while (recovery.Next < participant.Next && await recovery.WaitAsync(default))
            await recovery.ContinueAsync(participant.Reader, participant.Next, default);
        var state = await recovery.RunAsync(participant.Reader, participant.Next, default);
        Assert.Equal([HandJournal.Id(3), HandJournal.Id(4)], state.Prepared.Keys);
        Assert.Equal(2, state.Streams.Find(Alice)!.Version);
    }

    [Fact]
    public async Task Book_loads_states_and_outcomes_from_a_batch_and_continues()
    {
        await using var book = await Builder((await WithBatchAsync()).Stored).OpenAsync();
        Assert.Equal(5, (await book.ReadAsync<Wallet>("alice", new StreamVersion(3))).State!.Amount);
        Assert.Equal(2, Assert.IsType<Outcome.Accepted>(await book.OutcomeOfAsync(HandJournal.CommandOf(3))).Position.Offset.Value);
        Assert.IsType<Outcome.Accepted>(await book.Send(new Move("bob", "alice", 1)));
        Assert.Equal((10, 8), (await book.AmountOf("alice"), await book.AmountOf("bob")));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task T2_batch_in_doubt_is_committed_as_far_as_it_was_decided(bool fromRecoveryPoint)
    {
        var book = await CreateAsync();
        book.Participant.Prepare(1, Alice).Prepare(2, Alice).Prepare(3, Alice).Prepare(4, Alice).Prepare(5, Alice).Commit(1);
        book.Coordinator.Decide(1, Bob).Decide(2, Bob).Decide(3, Bob);
        if (fromRecoveryPoint)
            await book.Participant.TakePointAsync();
        Assert.Equal((5, 5), await AmountsAsync((await book.CloseAsync()).Stored));
        Assert.Equal(Enumerable.Range(1, 3), await VersionsAsync((await book.ReplayAsync()).ReadAsync(s_alice, 1)));
    }

    private static string Describe(RecordedEvent e) => $"{e.Stream.Value["wallet/".Length..]} {e.Version} at {e.Position.Offset}";

    private static ValueTask<int[]> VersionsAsync(IAsyncEnumerable<RecordedEvent> events) =>
        events.Select(e => (int)e.Version.Value).ToArrayAsync();
}

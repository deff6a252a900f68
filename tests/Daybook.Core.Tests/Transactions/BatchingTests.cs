using Daybook.Core.Partition;

namespace Daybook.Core.Tests.Transactions;

/// <summary>Which commands go together, and which messages they share.</summary>
public sealed class BatchingTests
{
    [Fact]
    public async Task Commands_beyond_the_threshold_share_one_lock_and_one_message_of_each_kind()
    {
        var book = await BatchingBook.OpenAsync(new PartitionLimits { BatchThreshold = 2 });
        await book.RunAsync([.. Transfers(6), "rest"]);

        Assert.Equal(["p0→p1 lock 0.1.1 bob", "p0→p1 lock 0.1.2 bob", "p0→p1 lock 0.1.3 bob"], book.Lines(" lock "));
        Assert.Contains("p0→p1 commit 0.1.3 0.1.4 0.1.5 0.1.6", book.Lines(" commit "));
        Assert.Contains("p1→p0 applied 0.1.3 0.1.4 0.1.5 0.1.6", book.Lines(" applied "));
        Assert.All(Enumerable.Range(1, 6), id => Assert.EndsWith($"version {id + 1}", Assert.Single(book.Lines($"{id}: accepted"))));
        Assert.Equal(("abe=100, amy=94", "ben=100, bob=106"), (await book.StatusAsync(0), await book.StatusAsync(1)));
    }

    [Theory, InlineData(1), InlineData(1 << 20)]
    public async Task Wide_commands_queue_behind_the_first_even_while_ledgers_roll(long ledgerBytes)
    {
        var book = await BatchingBook.OpenAsync(new PartitionLimits { LedgerBytes = ledgerBytes });
        await book.RunAsync([.. Enumerable.Range(1, 4).Select(id => $"post amy -4 bob +1 ben +1 cat +1 cara +1 as {id}"), "rest"]);

        Assert.Equal([1, 3], book.Lines("p1 prepare ").Select(line => line.Split('|').Length));
        Assert.Equal("ben=104, bob=104", await book.StatusAsync(1));
    }

    [Fact]
    public async Task Command_without_a_conflict_does_not_queue()
    {
        var book = await BatchingBook.OpenAsync(BatchingBook.Eager);
        await book.RunAsync([.. Transfers(3), "post abe -1 ben +1 as 4"]);

        Assert.Equal(["p0→p1 lock 0.1.1 bob", "p0→p1 lock 0.1.2 ben"], book.Lines(" lock "));
    }

    [Theory]
    [InlineData(2, 512, new[] { 1, 2, 1 })]
    [InlineData(256, 3, new[] { 1, 2, 1 })]
    [InlineData(256, 4, new[] { 1, 3 })]
    public async Task Queue_is_cut_into_batches_within_the_limits(int commands, int streams, int[] sizes)
    {
        var book = await BatchingBook.OpenAsync(BatchingBook.Eager with { MaxBatchCommands = commands, MaxBatchStreams = streams });
        await book.RunAsync([.. Transfers(2), "post amy -1 ben +1 as 3", "post abe -1 bob +1 as 4", "rest"]);

        Assert.Equal(sizes, book.Lines(" prepare ").Select(line => line.Split('|').Length));
    }

    [Fact]
    public async Task Only_the_last_write_to_a_stream_carries_its_state()
    {
        var book = await BatchingBook.OpenAsync(BatchingBook.Eager);
        await book.RunAsync([.. Transfers(4), "until commit", "until prepare"]);

        var prepare = Assert.Single(book.Book.OnTheWay.Select(sent => sent.Input).OfType<PrepareMessage>());
        Assert.Equal([false, false, true], prepare.Writes.Select(write => write.State is not null));
        await book.RunAsync("rest", "read bob");
        Assert.Equal(["bob: 104@5, from memory"], book.Lines("bob: "));
    }

    [Fact]
    public async Task Participant_writes_a_snapshot_only_after_the_last_member()
    {
        var book = await BatchingBook.OpenAsync(BatchingBook.Eager with { SnapshotEvery = 3 });
        await book.RunAsync([.. Transfers(5), "rest"]);

        Assert.EndsWith("resolved 0.1.5 committed | snapshot bob@6", Assert.Single(book.Lines("snapshot bob")));
    }

    [Fact]
    public async Task Retry_of_a_queued_command_is_answered_from_its_record()
    {
        var book = await BatchingBook.OpenAsync(BatchingBook.Eager);
        await book.RunAsync([.. Transfers(3), "post amy -1 bob +1 as 2", "rest"]);

        Assert.Equal("accepted accepted", book.AnswerTo(2));
        Assert.Single(book.Lines("from its record"));
        Assert.Equal("abe=100, amy=97", await book.StatusAsync(0));
    }

    [Fact]
    public async Task Owner_that_stops_answers_its_queued_commands()
    {
        var book = await BatchingBook.OpenAsync(BatchingBook.Eager);
        await book.RunAsync([.. Transfers(3), "fail p0 losing"]);

        Assert.All(Enumerable.Range(1, 3), id => Assert.Equal("NotOwner", book.AnswerTo(id)));
    }

    [Theory]
    [InlineData("rest")]
    [InlineData("tick 500ms")]
    public async Task Busy_participant_collects_acknowledgements_until_it_is_idle_or_time_passes(string then)
    {
        var book = await BatchingBook.OpenAsync(new PartitionLimits());
        await book.RunAsync("post cat -1 ben +1 as 99", "deliver p2→p1", "delay p1→p2 grant"); // keeps p1 from becoming idle
        foreach (var transfer in Transfers(10))
            await book.RunAsync(transfer, "until resolved", "durable p1");
        Assert.Equal(7, book.Lines(" applied ").Length);

        await book.RunAsync("release", then);

        Assert.Equal(["p1→p0 applied 0.1.8 0.1.9 0.1.10"], book.Lines("p1→p0 applied")[7..]);
    }

    private static IEnumerable<string> Transfers(int count) => Enumerable.Range(1, count).Select(id => $"post amy -1 bob +1 as {id}");
}

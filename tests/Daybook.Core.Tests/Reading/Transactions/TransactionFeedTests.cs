using Daybook.Core.Log;
using Daybook.Core.Partition;
using Daybook.Core.Tests.Engine;
using Daybook.Servers;

namespace Daybook.Core.Tests.Reading;

public sealed class TransactionFeedTests
{
    private static readonly string[] s_wallets = [.. Enumerable.Range(0, ReadingBed.Partitions).Select(partition => Enumerable.Range(0, 99)
        .Select(i => $"k{i}").First(key => new PartitionMap(ReadingBed.Partitions).Of(StreamId.For("wallet", key)).Value == partition))];

    private readonly ReadingBed _bed = new();

    [Fact]
    public async Task Total_is_constant_after_each_transaction_for_owner_client_and_standby_and_after_a_restart()
    {
        List<BookTransaction> all;
        await using (var book = await OpenAsync(_bed.Builder()))
        {
            await Task.WhenAll(Enumerable.Range(0, 120).Select(i => book.Insist(new Move(s_wallets[i % 3], s_wallets[(i + 1) % 3], 1))));
            all = await book.Streams.ReadTransactionsAsync().ToListAsync();
            await using var standby = _bed.StandBy();

            AssertWhole(all);
            AssertWhole(await LoopbackNetwork.ClientOf(book).Streams.ReadTransactionsAsync().ToListAsync());
            AssertWhole(await standby.Streams.ReadTransactionsAsync().ToListAsync());
        }
        await using var again = await _bed.OpenAsync();
        for (var taken = 1; taken <= all.Count; taken += 5)
        {
            var from = TransactionPosition.Parse(all[taken - 1].Checkpoint.ToString());
            AssertWhole([.. all[..taken], .. await again.Streams.ReadTransactionsAsync(from).ToListAsync()]);
        }

        static void AssertWhole(List<BookTransaction> transactions)
        {
            var seen = new Seen();
            transactions.SelectMany(each => each.Events).ToList().ForEach(e => seen.Add(e.Recorded));
            Assert.Equal(6 + 240, seen.Count);
            Assert.All(transactions.Where(each => each.Events[0].Recorded.Version.Value > 2), each => Assert.Equal((2, 0, true),
                (each.Events.Count, each.Events.Sum(e => ((Changed)e.Deserialize()).By), each.IsComplete)));
        }
    }

    [Fact]
    public async Task Subscription_gets_new_transactions_through_its_filter_and_ends_with_the_book()
    {
        await using var book = await OpenAsync(_bed.Builder());
        var last = await book.Streams.ReadTransactionsAsync().LastAsync();
        var filter = new EventFilter { Types = ["test.changed"] };
        await using var feed = book.Streams.SubscribeToTransactionsAsync(last.Checkpoint, filter).GetAsyncEnumerator();

        await book.Send(new Open("new", 1));
        var accepted = Assert.IsType<Outcome.Accepted>(await book.Send(new Spread(s_wallets[0], [s_wallets[1], "newer"], 2)));

        Assert.True(await feed.MoveNextAsync());
        Assert.Equal(accepted.CommandId, feed.Current.CommandId);
        Assert.Equal([-4, 2, 2], feed.Current.Events.Select(e => ((Changed)e.Deserialize()).By).Order());
        Assert.Equal((false, true), (last.Checkpoint.Covers(accepted.Position), feed.Current.Checkpoint.Covers(accepted.Position)));
        var next = feed.MoveNextAsync().AsTask();
        await book.DisposeAsync();
        Assert.Equal(ErrorCode.Closed, (await Assert.ThrowsAsync<DaybookException>(() => next)).Code);
    }

    [Fact]
    public async Task Transaction_in_doubt_is_reported_and_holds_up_no_other()
    {
        var (builder, votes) = (_bed.Builder(), new HeldMessages<VoteMessage>());
        builder.Setup.UseSeams(_ => new() { Transport = _ => votes });
        await using var book = await OpenAsync(builder);
        var subscription = book.Streams.SubscribeToTransactionsAsync((await book.Streams.ReadTransactionsAsync().LastAsync()).Checkpoint);
        await using var feed = subscription.GetAsyncEnumerator();
        var (next, move) = (feed.MoveNextAsync().AsTask(), book.Send(new Move(s_wallets[0], s_wallets[1], 7)).AsTask());

        await Wait.UntilAsync(() => subscription.Wait is not null, "the prepared record was read");
        Assert.Equal(default, subscription.Wait!.Partition);
        Assert.Contains("is in doubt", subscription.Wait.Reason, StringComparison.Ordinal);
        await book.Send(new Change(s_wallets[2], 1));
        Assert.True(await next);
        Assert.Equal(new Changed(1), Assert.Single(feed.Current.Events).Deserialize());
        var whileInDoubt = feed.Current.Checkpoint;
        votes.Release();
        await move;

        Assert.True(await feed.MoveNextAsync());
        Assert.Equal((2, null), (feed.Current.Events.Count, subscription.Wait));
        Assert.Equal(2, (await book.Streams.ReadTransactionsAsync(whileInDoubt).SingleAsync()).Events.Count);
    }

    [Fact]
    public async Task Positions_that_cannot_be_continued_are_refused_with_their_cause()
    {
        await using var book = await OpenAsync(_bed.Builder());
        await using var other = await OpenAsync(new ReadingBed().Builder());
        await book.Send(new Move(s_wallets[0], s_wallets[1], 7));
        var (early, foreign) =
            (await book.Streams.ReadTransactionsAsync().FirstAsync(), await other.Streams.ReadTransactionsAsync().FirstAsync());
        await ReadingBed.TruncateAsync(book);
        var last = await book.Streams.ReadTransactionsAsync().LastAsync();

        await AssertRefusedAsync(foreign.Checkpoint, ErrorCode.OtherBook, "belongs to book");
        await AssertRefusedAsync(early.Checkpoint, ErrorCode.Truncated, "was truncated before");
        var beyond = TransactionPosition.At(
            last.Checkpoint.Book, Enumerable.Repeat(new JournalOffset(1 << 30), last.Checkpoint.Partitions));
        await AssertRefusedAsync(beyond, ErrorCode.InvalidArgument, "beyond the head");

        async Task AssertRefusedAsync(TransactionPosition from, ErrorCode code, string cause)
        {
            var error = await Assert.ThrowsAsync<DaybookException>(async () => await book.Streams.ReadTransactionsAsync(from).CountAsync());
            Assert.Equal(code, error.Code);
            Assert.Contains(cause, error.Message, StringComparison.Ordinal);
        }
    }

    [Fact]
    public void Text_of_a_position_stays_as_it_is()
    {
        const string Text = "t1-6f2d2a5e000000000000000000000001-10.1.4-0-7.7-11a38737";

        var position = TransactionPosition.Parse(Text);

        Assert.Equal(Text, position.ToString());
        Assert.Equal([5, 9, 10], Enumerable.Range(0, 11).Where(offset => !position.Covers(new(default, new(offset)))));
        Assert.Equal([5L, 0, 0], Enumerable.Range(0, 3).Select(partition => position.LowestOf(new(partition)).Value));
        Assert.All(Enumerable.Range(0, Text.Length), length => AssertMalformed(Text[..length]));
        AssertMalformed(Text.Replace("-10.", "-11.", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(null)]
    [InlineData("6f2d2a5e000000000000000000000001-10-0")]
    [InlineData("t1-6f2d2a5e000000000000000000000001")]
    [InlineData("t2-6f2d2a5e000000000000000000000001-1")]
    [InlineData("t1-6f2d2a5e000000000000000000000001-3.4")]
    [InlineData("t1-6f2d2a5e000000000000000000000001-3.0")]
    [InlineData("t1-6f2d2a5e000000000000000000000001-3-")]
    public void Other_texts_are_refused(string? text) => AssertMalformed(text is null ? null : TransactionPosition.WithChecksum(text));

    private static void AssertMalformed(string? text) =>
        Assert.Equal(ErrorCode.InvalidArgument, Assert.Throws<DaybookException>(() => TransactionPosition.Parse(text!)).Code);

    private static async Task<Book> OpenAsync(DaybookBuilder builder)
    {
        var book = await builder.OpenAsync();
        foreach (var wallet in s_wallets)
        {
            await book.Send(new Open(wallet, 10_000));
            await book.Send(new Change(wallet, 1000));
        }
        return book;
    }
}

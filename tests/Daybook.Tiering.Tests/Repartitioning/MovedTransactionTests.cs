using Daybook.Memory;

namespace Daybook.Tiering.Tests.Repartitioning;

/// <summary>Re-partitioned books, read by transaction.</summary>
[Slow]
public sealed class MovedTransactionTests
{
    [Fact]
    public async Task Transactions_stay_whole_through_two_repartitionings_and_former_positions_are_refused()
    {
        using var fair = new FairBook();
        List<BookTransaction> before = [];
        foreach (var (partitions, next) in new[] { (3, 7), (7, 2), (2, 0) })
        {
            await using var book = await fair.Open($"{partitions}", partitions).OpenAsync();
            if (before is [.., var last])
            {
                await AssertSameAsync(before, book);
                var refused = await Assert.ThrowsAsync<DaybookException>(
                    async () => await book.Streams.ReadTransactionsAsync(last.Checkpoint).CountAsync());
                Assert.Equal(ErrorCode.OtherBook, refused.Code);
                Assert.Contains("before the book was re-partitioned", refused.Message, StringComparison.Ordinal);
            }
            if (next == 0)
                break;
            await fair.TradeAsync(book, Tier.Size(60, soak: 1000));
            await fair.SettleAsync(book);
            before = await book.Streams.ReadTransactionsAsync().ToListAsync();
            await AssertShownAsync(book);
            await book.RepartitionAsync(fair.Open($"{next}", next), next);
        }
        Assert.Contains(before, transaction => transaction.Events.DistinctBy(e => e.Recorded.Position.Partition).Count() > 1);
    }

    [Fact]
    public async Task Branches_that_came_to_share_a_journal_stay_one_transaction_when_it_is_divided()
    {
        using var fair = new FairBook();
        List<BookTransaction> before;
        await using (var book = await fair.Open("4", 4).OpenAsync())
        {
            await fair.TradeAsync(book, 40);
            await fair.SettleAsync(book);
            before = await book.Streams.ReadTransactionsAsync().ToListAsync();
            await book.RepartitionAsync(fair.Open("1", 1), 1);
        }
        await using (var book = await fair.Open("1", 1).OpenAsync())
            await book.RepartitionAsync(fair.Open("2", 2), 2);

        await using var divided = await fair.Open("2", 2).OpenAsync();
        await AssertSameAsync(before, divided);
    }

    [Fact, Soak]
    public async Task Book_that_is_restored_to_a_time_before_its_repartitioning_is_read_by_transaction()
    {
        using var fair = new FairBook();
        var under = new MemoryUnderStore();
        List<BookTransaction> before;
        DateTimeOffset moment;
        await using (var book = await fair.Open("book", 2).OpenAsync())
        {
            await fair.TradeAsync(book, 60);
            await fair.SettleAsync(book);
            before = await book.Streams.ReadTransactionsAsync().ToListAsync();
            moment = DateTimeOffset.UtcNow;
            await fair.TradeAsync(book, 20);
            await book.RepartitionAsync(fair.Open("new", 3), 3);
        }
        await using (var book = await fair.Open("new", 3).OpenAsync())
            await book.BackUpAsync(under);

        await fair.Open("earlier", 3).RestoreAsync(under, new RestoreOptions { Time = moment });

        await using var restored = await fair.Open("earlier", 3).OpenAsync();
        var found = await restored.Streams.ReadTransactionsAsync().ToListAsync();
        Assert.Empty(before.Select(Describe).Except(found.Select(Describe)));
    }

    /// <summary>The fair has tags, timers and unique values.</summary>
    private static async Task AssertShownAsync(Book book)
    {
        EventFilter?[] filters =
            [null, new() { Category = "visitor" }, new() { Types = ["daybook.command-scheduled.v1"] }, new() { Partition = new(1) }];
        foreach (var filter in filters)
        {
            var single = await book.Streams.ReadAllAsync(filter: filter).Select(e => Name(e.Recorded)).Order().ToListAsync();
            var merged = book.Streams.ReadTransactionsAsync(filter: filter).SelectMany(each => each.Events).Select(e => Name(e.Recorded));
            Assert.NotEmpty(single);
            Assert.Equal(single, await merged.Order().ToListAsync());
        }

        static string Name(RecordedEvent recorded) => $"{recorded.Stream}@{recorded.Version}";
    }

    private static async Task AssertSameAsync(List<BookTransaction> expected, Book book)
    {
        var all = await book.Streams.ReadTransactionsAsync().ToListAsync();
        for (var taken = 1; taken <= all.Count; taken += all.Count / 8)
        {
            var rest = await LoopbackNetwork.ClientOf(book).Streams.ReadTransactionsAsync(all[taken - 1].Checkpoint).ToListAsync();
            List<BookTransaction> found = [.. all[..taken], .. rest];
            Assert.Equal(expected.Select(Describe).Order(), found.Select(Describe).Order());
            foreach (var versions in found.SelectMany(each => each.Events).GroupBy(e => e.Recorded.Stream, e => e.Recorded.Version.Value))
                Assert.Equal(versions.Order(), versions);
        }
    }

    private static string Describe(BookTransaction transaction) => $"{transaction.CommandId} {transaction.IsComplete} "
        + string.Join(' ', transaction.Events.Select(e => $"{e.Recorded.Stream}@{e.Recorded.Version}={e.Deserialize()}").Order());
}

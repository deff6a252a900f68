using Daybook.Embedded.Tests.Truncation;
using Daybook.Tiering.Tests.Support;

namespace Daybook.Tiering.Tests.Repartitioning;

/// <summary>Books that get, change, keep or lose a placement rule.</summary>
[Slow]
public sealed class ChangedPlacementTests : IDisposable
{
    private static readonly PlacementRule s_byTenant = PlacementRule.ByTenant();

    private readonly JarBooks _books = new();

    public void Dispose() => _books.Dispose();

    [Theory]
    [InlineData("spread", 4, "prefix :", 4)]
    [InlineData("prefix : of purse,stall", 3, "spread", 5)]
    public async Task Book_with_another_rule_has_the_same_streams_outcomes_and_timers(string rule, int count, string newRule, int newCount)
    {
        using var fair = new FairBook(seed: count);
        IReadOnlyList<string> all, models;
        await using (var book = await fair.Open("book", count).UsePlacement(PlacementRule.Parse(rule)).OpenAsync())
        {
            await fair.TradeAsync(book, 120);
            await fair.SettleAsync(book);
            (all, models) = (await FairBook.ReadAsync(book), await FairBook.ReadModelsAsync(book));
            await book.RepartitionAsync(New(), newCount);
        }
        await using var moved = await New().OpenAsync();
        Assert.Equal(models, await FairBook.ReadModelsAsync(moved));
        await fair.RepeatAsync(moved);
        Assert.Equal(all, await FairBook.ReadAsync(moved));

        DaybookBuilder New() => fair.Open("new", newCount).UsePlacement(PlacementRule.Parse(newRule), allowUnmatched: true);
    }

    [Fact]
    public async Task Tenant_that_becomes_a_group_has_its_commands_only_in_its_partition()
    {
        await using (var book = await _books.Book().OpenAsync())
        {
            await SendAsync(book);
            await book.RepartitionAsync(_books.Book("new").UsePlacement(s_byTenant), 4);
        }
        await using var moved = await _books.Book("new").UsePlacement(s_byTenant).OpenAsync();
        await SendAsync(moved);

        Assert.Single(moved.Partitions, partition => partition.Head?.Value > 0);
        Assert.Equal(1, (await moved.ForTenant("north").ReadAsync<Jar>("0")).State?.Amount);

        static async Task SendAsync(Book book)
        {
            object[] commands = [.. Enumerable.Range(0, 10).Select(i => new Fill($"{i}", 10)),
                .. Enumerable.Range(1, 9).Select(i => new Pour("0", $"{i}", 1))];
            foreach (var (i, command) in commands.Index())
                Assert.IsType<Outcome.Accepted>(await book.ForTenant("north").SendAsync(command, CommandId.From("test", $"{i}")));
        }
    }

    [Theory]
    [InlineData("spread", 4)]
    [InlineData("tenant", 7)]
    public async Task Reader_that_has_read_its_whole_group_gets_no_event_again(string newRule, int newCount)
    {
        BookPosition read;
        await using (var book = await _books.Book().UsePlacement(s_byTenant).OpenAsync())
        {
            await JarBooks.FillAsync(book);
            for (var i = 0; i < 40; i++)
                await FillAsync(book, $"{i}");
            read = (await book.ForTenant("north").Streams.ReadAllAsync().LastAsync()).Checkpoint;
            using var stop = new CancellationTokenSource();
            await using (var events = book.ForTenant("north").Streams.SubscribeAsync("audit").GetAsyncEnumerator(stop.Token))
            {
                for (var i = 0; i < 40; i++)
                    Assert.True(await events.MoveNextAsync() && events.Current.Recorded.Version.Value > 0);
                var acknowledging = events.MoveNextAsync().AsTask();
                await stop.CancelAsync();
                await Assert.ThrowsAnyAsync<OperationCanceledException>(() => acknowledging);
            }
            await book.RepartitionAsync(New().AllowRepeatedEvents(), newCount);
        }
        await using var moved = await New().OpenAsync();
        await FillAsync(moved, "0");

        var streams = moved.ForTenant("north").Streams;
        Assert.Equal(2, (await streams.ReadAllAsync(read).SingleAsync()).Recorded.Version.Value);
        Assert.Equal(2, (await streams.SubscribeAsync("audit").FirstAsync()).Recorded.Version.Value);

        DaybookBuilder New() => _books.Book("new").UsePlacement(PlacementRule.Parse(newRule)).Configure(o => o.Partitions = newCount);
    }

    [Fact]
    public async Task Further_changes_of_the_rule_do_not_multiply_the_records_of_commands()
    {
        string[] rules = ["spread", "prefix :", "spread", "prefix -"];
        object[] commands = [.. Enumerable.Range(0, 10).Select(i => new Fill($"{i}", 10)),
            .. Enumerable.Range(1, 9).Select(i => new Pour("0", $"{i}", 1))];
        var records = new List<long>();
        for (var step = 0; step < rules.Length; step++)
        {
            await using var book = await BuilderOf(step).OpenAsync();
            foreach (var (i, command) in commands.Index())
                Assert.IsType<Outcome.Accepted>(await book.SendAsync(command, CommandId.From("test", $"{i}")));

            Assert.Equal(1, (await book.ReadAsync<Jar>("0")).State?.Amount);
            records.Add(book.Partitions.Sum(partition => partition.Head?.Value ?? 0));
            if (step + 1 < rules.Length)
                await book.RepartitionAsync(BuilderOf(step + 1), 4);
        }

        Assert.InRange(records[^1], commands.Length, 2 * records[1]);

        DaybookBuilder BuilderOf(int step) =>
            _books.Book($"book{step}").UsePlacement(PlacementRule.Parse(rules[step]), allowUnmatched: true);
    }

    [Fact]
    public async Task Restored_promoted_and_repartitioned_books_keep_the_rule()
    {
        var rule = PlacementRule.ByKeyPrefix(':');
        await using (var book = await _books.Book().UsePlacement(rule).OpenAsync())
        {
            await JarBooks.FillAsync(book, 1);
            await book.BackUpAsync(_books.Under);
            await book.PromoteAsync(_books.Book("promoted"));
        }
        await _books.Book("restored").RestoreAsync(_books.Under);
        await using (var promoted = await _books.Book("promoted").UsePlacement(rule).OpenAsync())
            await promoted.RepartitionAsync(_books.Book("narrow"), 3);

        Assert.Equal(JarBooks.Jars, await JarBooks.SumAsync(_books.Book("restored").UsePlacement(rule)));
        Assert.Equal(JarBooks.Jars, await JarBooks.SumAsync(_books.Book("narrow").UsePlacement(rule).Configure(o => o.Partitions = 3)));
        var manifest = Directory.GetFiles(_books.Folder["backups"], "*manifest").Single();
        Assert.Equal("DAYBOOKB\u0003\0\0\0"u8.ToArray(), (await File.ReadAllBytesAsync(manifest))[..12]); // 0.2.0 reads up to version 2
    }

    private static async Task FillAsync(Book book, string jar) =>
        Assert.IsType<Outcome.Accepted>(await book.ForTenant("north").SendAsync(new Fill(jar, 1), new CommandId(Guid.NewGuid())));
}

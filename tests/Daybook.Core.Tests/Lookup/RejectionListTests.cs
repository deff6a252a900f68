using Daybook.Core.Log;
using Daybook.Core.Operations;
using Daybook.Core.Tests.CommandIds;
using Daybook.Core.Tests.Engine;
using Daybook.Core.Tests.Summaries;
using Daybook.Memory;
using Daybook.Scheduling;
using Xunit.Abstractions;

namespace Daybook.Core.Tests.Lookup;

public sealed class RejectionListTests(ITestOutputHelper output)
{
    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public async Task Rejections_outlive_restart_truncation_and_repartitioning_and_are_listed_once(int copies)
    {
        await using var busy = new BusyBook();
        await busy.OpenAsync();
        var accepted = await busy.Book.Send(new Change("a", 1));
        List<Outcome> sent = [await busy.Book.Send(new Move("a", "b", 5)), await busy.Book.Send(new Change("b", -1))];
        await busy.Book.Send(new Change("a", -9));
        await busy.TruncateAsync();
        sent.Add(await busy.Book.SendAsync(new Change("b", 1), Books.NewId(), new() { ExpectedVersion = ExpectedVersion.NoStream }));
        await busy.OpenAsync();
        await ExpectAsync(busy.Book);
        await busy.DisposeAsync();

        var (ledgers, records, partitions) = (new MemoryLedgerStore(), new MemoryCoordinator(), copies + 1);
        await new BookRepartition(new DaybookOptions { Partitions = partitions }, Scheduler.ThreadPool,
                () => Task.FromResult<IReadOnlyList<Daybook.Reactions.ReactionProgress>>([]), (_, _) => { })
            { Finish = () => Task.CompletedTask }
            .RunAsync(new StoredBook(busy.Ledgers, busy.Coordinator), _ => new(new StoredBook(ledgers, records)), default);
        await using var moved = await Books.OpenAsync(ledgers, records, options => options.Partitions = partitions);
        await ExpectAsync(moved);

        async Task ExpectAsync(Book book)
        {
            var list = await book.RejectionsOfAsync<Wallet>("b");
            Assert.Equal(Enumerable.Reverse(sent), list.Commands.Select(command => command.Outcome));
            Assert.Equal((false, false), (list.HasMore, list.HasUnattributed));
            Assert.Equal("wallet/a,wallet/b", string.Join(',', (await book.FindCommandAsync(sent[0].CommandId))!.Aggregates));
            Assert.True(await book.FindCommandAsync(accepted.CommandId) is { Type: "Change", Aggregates: [], HasAllAggregates: false });
        }
    }

    [Fact]
    public async Task Search_ends_where_the_retention_does()
    {
        await using var busy = new BusyBook();
        await busy.OpenAsync();
        var old = await busy.Book.Send(new Change("b", -1));
        await busy.PushOutAsync();
        Assert.Single((await busy.Book.RejectionsOfAsync<Wallet>("b")).Commands);

        busy.Time.Pass(TimeSpan.FromDays(2));
        await busy.SettleAsync();
        var recent = await busy.Book.Send(new Change("b", -1));

        Assert.Null(await busy.Book.FindCommandAsync(old.CommandId));
        Assert.Equal(recent, Assert.Single((await busy.Book.RejectionsOfAsync<Wallet>("b")).Commands).Outcome);
    }

    [Fact]
    public async Task Limit_and_time_select_the_newest_of_many()
    {
        await using var book = await Books.OpenAsync();
        var first = await book.Send(new Change("b", 1));
        await Task.WhenAll(Enumerable.Range(0, 2500).Select(_ => book.Send(new Change("b", 1)).AsTask()));
        var last = await book.Send(new Change("b", 1));

        var (two, all) = (await book.RejectionsOfAsync<Wallet>("b", limit: 2), await book.RejectionsOfAsync<Wallet>("b", limit: 10_000));
        var early = await book.RejectionsOfAsync<Wallet>("b", until: all.Commands[^1].Time);

        Assert.Equal((2, last, true), (two.Commands.Count, two.Commands[0].Outcome, two.HasMore));
        Assert.Equal((2502, false), (all.Commands.DistinctBy(each => each.Outcome.CommandId).Count(), all.HasMore));
        Assert.Equal(first, Assert.Single(early.Commands).Outcome);
        var error = await Assert.ThrowsAsync<DaybookException>(() => book.RejectionsOfAsync<Wallet>("b", limit: 0).AsTask());
        Assert.Equal(ErrorCode.InvalidArgument, error.Code);
    }

    [Fact]
    public async Task Rejection_whose_aggregates_do_not_fit_its_record_is_recorded_without_them_and_the_list_says_so()
    {
        await using var book = await Books.OpenAsync(options: options => options.MaxRecordBytes = 1024);
        var rejected = await book.Send(new Spread("a", [.. Enumerable.Range(0, 10).Select(i => $"{i}{new string('x', 150)}")], 1));

        var (found, list) = (await book.FindCommandAsync(rejected.CommandId), await book.RejectionsOfAsync<Wallet>("a"));

        Assert.True(found is { Outcome: Outcome.Rejected, Type: "Spread", Aggregates: [], HasAllAggregates: false });
        Assert.Equal((0, true), (list.Commands.Count, list.HasUnattributed));
        Assert.False((await book.ForTenant("north").RejectionsOfAsync<Wallet>("a")).HasUnattributed);
    }

    [Fact]
    public async Task Listing_skips_accepted_commands_and_the_rejections_of_others()
    {
        var bed = new SummaryBed();
        await using (var book = await bed.OpenAsync(partitions: 2))
        {
            for (var round = 0; round < 3; round++)
            {
                await book.SendAsync(new Move($"from{round}", "rare", 1), Books.NewId(), new() { CorrelationId = "c" });
                await SummaryBed.SellAsync(book, 25_000);
                foreach (var some in Enumerable.Range(0, 10_000).Chunk(100))
                    await Task.WhenAll(some.Select(i => book.Send(new Change($"other{i}", 1)).AsTask()));
            }
            await ExpectCheapAsync("just written", async () => (await book.RejectionsOfAsync<Wallet>("rare")).Commands.Count);
        }
        await using (var tool = BookOperations.Of(new StoredBook(bed.Ledgers, bed.Records), null, _ => default))
        {
            await ExpectCheapAsync("the tool", async () => (await tool.RejectionsAsync(default, ("stream", "wallet/rare"))).Commands.Count);
            await ExpectCheapAsync("a timeline", async () => (await tool.TimelineAsync(default, ("correlation", "c"))).Commands.Count);
        }
        await using var reopened = await bed.OpenAsync(partitions: 2);
        await ExpectCheapAsync("reopened", async () => (await reopened.RejectionsOfAsync<Wallet>("rare")).Commands.Count);

        async Task ExpectCheapAsync(string reader, Func<Task<int>> count)
        {
            bed.Ledgers.TakeRead();
            Assert.Equal(3, await count());
            var (read, all) = (bed.Ledgers.TakeRead(), await bed.JournalBytesAsync());
            output.WriteLine($"{reader}: {read:N0} of {all:N0} bytes");
            Assert.True(read <= all / 20, $"{reader}: read {read:N0} of {all:N0} bytes");
        }
    }
}

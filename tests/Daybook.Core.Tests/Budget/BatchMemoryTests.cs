using Daybook.Core.Log;
using Daybook.Core.Tests.Engine;
using Daybook.Core.Tests.Projections;
using Daybook.Memory;
using Daybook.Projections;
using Daybook.Servers;

namespace Daybook.Core.Tests.Budget;

/// <summary>Consumers of a journal whose events weigh several times the working share.</summary>
public sealed class BatchMemoryTests
{
    private const int Events = 400;

    private readonly MemoryLedgerStore _ledgers = new();
    private readonly MemoryCoordinator _records = new();
    private int _partitions = 1;

    [Theory, InlineData(1), InlineData(100_000)]
    public async Task Reads_end_with_the_record_that_fills_their_limit_and_miss_nothing(long bytes)
    {
        await FillAsync();
        await using var book = await Builder().OpenAsync();
        var (feed, seen) = (book.OwnerOf(default).Feed, new List<RecordedEvent>());

        for (var next = default(JournalOffset); next < feed.Head;)
        {
            var batch = await feed.ReadFilteredAsync(next, new ReadLimit(Events, bytes), null, Runs.Limit);
            Assert.InRange(batch.Events.SkipLast(1).Sum(each => EventWeight.Of(each)), 0, bytes);
            Assert.True(batch.Next > next);
            seen.AddRange(batch.Events);
            next = batch.Next;
        }

        Assert.Equal((Events, Events), (seen.Count, seen.DistinctBy(each => each.Stream).Count()));
    }

    [Fact]
    public async Task Consumers_finish_without_free_memory_and_hold_none_afterwards()
    {
        _partitions = 2; // one partition needs no merge
        await FillAsync();
        await using var book = await Builder().AddProjection<Plain, Count>().AddProjection<Twin, TwinCount>()
            .AddProjection<Whole, WholeCount>().OpenAsync();
        var account = book.Engine.Plan.Account;

        using (account.Holder("hung").Take(account.Budget, account.Budget))
        {
            var last = Assert.IsType<Outcome.Accepted>(await book.Insist(new Write("last", new string('x', 900_000))));
            foreach (var projection in book.Projections.Registered)
                await book.Projections.WaitForAsync(projection.Name, last.Position, Runs.Limit);
            Assert.Equal(Events + 1, await book.Streams.ReadAllAsync().CountAsync(Runs.Limit));
        }

        Assert.Equal(new Count(Events + 1), await book.ReadModel<Count>().GetAsync("all"));
        Assert.Equal(new TwinCount(Events + 1), await book.ReadModel<TwinCount>().GetAsync("all"));
        Assert.Equal(new WholeCount(Events + 1), await book.ReadModel<WholeCount>().GetAsync("all"));
        string[] holders = ["consumer/plain", "consumer/twin", "consumer/whole", "shared-batches", "readers", "transaction-readers"];
        foreach (var name in holders)
            await Wait.UntilAsync(() => account.Snapshot().Single(use => use.Holder == name).Bytes == 0, $"'{name}' holds nothing");
    }

    [Fact]
    public async Task Read_without_a_grant_shrinks_when_memory_is_short()
    {
        await using var book = await Builder().OpenAsync();
        for (var i = 0; i < 10; i++)
            await book.Insist(new Write($"{i}", new string('x', 20_000)));
        var (feed, account) = (await book.OpenFeedAsync(default, Runs.Limit), book.Engine.Plan.Account);
        var usual = await feed.ReadAsync(default, Events, Runs.Limit);

        using (account.Holder("hung").Take(account.Budget, account.Budget))
            Assert.InRange((await feed.ReadAsync(default, Events, Runs.Limit)).Events.Count, 1, usual.Events.Count - 1);

        Assert.Equal(0, account.Holder("other-reads").Bytes);
    }

    [Fact]
    public async Task Parked_projection_holds_nothing()
    {
        await FillAsync();
        await using var book = await Builder().AddProjection<Broken, Count>().OpenAsync();

        await Wait.UntilAsync(() => book.Projections.Status is [{ State: ProjectionState.Parked }], "it parks");

        await Wait.UntilAsync(
            () => book.Engine.Plan.Account.Snapshot().Single(use => use.Holder == "consumer/broken").Bytes == 0, "it holds nothing");
    }

    private DaybookBuilder Builder() =>
        Books.Builder(_ledgers, _records, o => (o.Partitions, o.MemoryBudget) = (_partitions, 16 << 20)).AddHandlers(typeof(Pads))
            .UseProjectionSink(_ => new(new Daybook.Projections.Memory.MemoryProjections()));

    private async Task FillAsync()
    {
        await using var book = await Builder().OpenAsync();
        await Task.WhenAll(Enumerable.Range(0, Events).Select(i => book.Insist(new Write($"{i}", new string('x', i % 2 * 20_000)))));
    }

    [EventType("pad.written")]
    public sealed record Written(string Text);

    public sealed record Write(string Pad, string Text);

    public sealed record Pad(int Characters)
    {
        public static Pad Create(Written e) => new(e.Text.Length);
    }

    public sealed record Count(int Value);

    public sealed record TwinCount(int Value);

    public sealed record WholeCount(int Value);

    private static class Pads
    {
        public static Decision Handle(Write c, Pad? pad) => Decision.Emit(new Written(c.Text));
    }

    private abstract class Counting<T>(Func<T?, T> next) : IDocumentProjection<T>
        where T : class
    {
        public IEnumerable<string> KeysOf(ProjectedEvent projected) => projected.Body is Written ? ["all"] : [];

        public T? Apply(string key, T? document, ProjectedEvent projected) => next(document);
    }

    [Projection("plain", Order = ProjectionOrder.ByPartition)]
    private sealed class Plain() : Counting<Count>(count => new((count?.Value ?? 0) + 1));

    [Projection("twin", Order = ProjectionOrder.ByPartition)]
    private sealed class Twin() : Counting<TwinCount>(count => new((count?.Value ?? 0) + 1));

    [Projection("whole", Order = ProjectionOrder.ByCommand)]
    private sealed class Whole() : Counting<WholeCount>(count => new((count?.Value ?? 0) + 1));

    [Projection("broken")]
    private sealed class Broken() : Counting<Count>(_ => throw new InvalidOperationException("It parks."));
}

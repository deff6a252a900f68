using Xunit.Abstractions;

namespace Daybook.Orleans.Tests.Partitions;

/// <summary>A rolling release adds a unique property.</summary>
public sealed class NewUniqueTests(ITestOutputHelper output) : ClusterTest(output)
{
    [Fact]
    public async Task Value_that_the_old_release_writes_during_the_roll_is_reserved()
    {
        await using var cluster = new MemoryCluster();
        var old = await cluster.AddAsync(book => book.AddHandlers(typeof(Before)));
        await Wait.UntilAsync(() => MemoryCluster.OwnedBy(old) == 8, "the old silo has all partitions");
        var next = await cluster.AddAsync(book => book.AddHandlers(typeof(After)));
        await Wait.UntilAsync(() => cluster.Silos.All(silo => MemoryCluster.OwnedBy(silo) == 4), "each silo has its share");
        var onOld = Enumerable.Range(0, 1000).Select(i => $"h{i}")
            .First(key => MemoryCluster.StatusOf(old)[MemoryCluster.Map.Of(StreamId.For("hook", key)).Value].IsOwned);
        Assert.IsType<Outcome.Accepted>(await MemoryCluster.BookOf(old).SendAsync(new Hang(onOld, "red"), NewId()));

        await cluster.RemoveAsync(old);

        Outcome? outcome = null;
        await Wait.UntilAsync(
            async () => (outcome = await TrySendAsync(MemoryCluster.BookOf(next), new Hang("other", "red"))) is not null,
            "the backfill has ended");
        Assert.Equal("not-unique", Assert.IsType<Outcome.Rejected>(outcome).Reason);
    }

    private static CommandId NewId() => new(Guid.NewGuid());

    private static async Task<Outcome?> TrySendAsync(IDaybook book, Hang command)
    {
        try
        {
            return await book.SendAsync(command, NewId());
        }
        catch (DaybookException e) when (e.IsTransient)
        {
            return null;
        }
    }

    [EventType("hooks.hung.v1")]
    public sealed record Hung(string Coat);

    public sealed record Hang(string Hook, string Coat);

    [Aggregate("hook")]
    public sealed record PlainHook(string Coat)
    {
        public static PlainHook Create(Hung e) => new(e.Coat);
    }

    [Aggregate("hook")]
    public sealed record UniqueHook([Unique] string Coat)
    {
        public static UniqueHook Create(Hung e) => new(e.Coat);
    }

    public static class Before
    {
        public static Decision Handle(Hang c, PlainHook? hook) => Decision.Emit(new Hung(c.Coat));
    }

    public static class After
    {
        public static Decision Handle(Hang c, UniqueHook? hook) => Decision.Emit(new Hung(c.Coat));
    }
}

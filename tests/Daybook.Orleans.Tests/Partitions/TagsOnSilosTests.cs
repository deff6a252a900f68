using Xunit.Abstractions;

namespace Daybook.Orleans.Tests.Partitions;

/// <summary>Events that belong to aggregates on several silos.</summary>
public sealed class TagsOnSilosTests(ITestOutputHelper output) : ClusterTest(output)
{
    [Fact, Soak]
    public async Task T13_limit_of_what_several_silos_share_holds_and_each_event_is_read_once()
    {
        await using var cluster = await MemoryCluster.StartAsync(silos: 2, book => book.AddHandlers(typeof(TableHandlers)));
        await Wait.UntilAsync(() => cluster.Silos.All(silo => MemoryCluster.OwnedBy(silo) == 4), "each silo has its share");
        var books = cluster.Silos.Append(await cluster.ConnectAsync()).Select(MemoryCluster.BookOf).ToArray();
        var outcomes = await Task.WhenAll(Enumerable.Range(0, 60).Select(i =>
            books[i % 3].SendAsync(new Sit($"g{i}", $"t{i % 5}", $"{i % 12}"), CommandId.From("sit", $"{i}")).AsTask()));
        Assert.All(outcomes,
            outcome => Assert.True(outcome is Outcome.Accepted or Outcome.Rejected { Reason: "full" or "not-unique" }, $"{outcome}"));
        var seated = outcomes.Count(outcome => outcome is Outcome.Accepted);
        Assert.InRange(seated, 5, 5 * TableHandlers.Places);

        foreach (var book in books)
        {
            var all = await book.Streams.ReadAllAsync(filter: new EventFilter { Types = ["tables.sat.v1"] }).Select(read => read.Recorded)
                .ToListAsync();
            Assert.Equal(seated, all.Count);
            Assert.All(all, recorded => Assert.Equal(["guest", "table"], recorded.Tags!.Select(tag => tag.Split('/')[0])));
            for (var i = 0; i < 5; i++)
                Assert.Equal(all.Count(recorded => recorded.Tags![1] == $"table/t{i}"),
                    (await book.ReadAsync<Table>($"t{i}")).State?.Guests ?? 0);
        }
    }

    [EventType("tables.sat.v1")]
    public sealed record Sat([Tag] string Guest, [Tag] string Table, string Coat);

    public sealed record Guest([Unique] string Coat)
    {
        public static Guest Create(Sat e) => new(e.Coat);
    }

    public sealed record Table(int Guests)
    {
        public static Table Create(Sat e) => new(1);

        public Table Apply(Sat e) => this with { Guests = Guests + 1 };
    }

    public sealed record Sit(string Guest, string Table, string Coat);

    public static class TableHandlers
    {
        public const int Places = 3;

        public static Decision Handle(Sit c, Table? table) =>
            table?.Guests >= Places ? Decision.Reject("full") : Decision.Emit(new Sat(c.Guest, c.Table, c.Coat));
    }
}

using Daybook.Orleans.Silo;
using Daybook.Orleans.Tests.Partitions;
using Daybook.Projections;
using Daybook.Projections.Memory;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Xunit.Abstractions;

namespace Daybook.Orleans.Tests.Invariants;

/// <summary>Projections run where their partitions are owned, and go with them.</summary>
public sealed class ProjectionsOnSilosTests(ITestOutputHelper output) : ClusterTest(output)
{
    private const int Unlucky = 13;

    [Fact]
    public async Task F8_J8_projection_parks_at_an_event_and_stays_there_when_the_partition_moves_and_others_go_on()
    {
        var sink = new MemoryProjections();
        await using var cluster = await MemoryCluster.StartAsync(silos: 2, book => book
            .UseProjectionSink(_ => new(sink))
            .AddProjection<PurseTotalsByPartition, PurseTotal>().AddProjection<LuckyPurses, LuckyPurse>());
        var client = await cluster.ConnectAsync();
        var (book, totals) = (MemoryCluster.BookOf(client), client.Services.GetRequiredService<IReadModel<PurseTotal>>());
        for (var i = 0; i < 20; i++)
            await book.SendAsync(new Fill($"p{i}", i), CommandId.From("fill", $"{i}"));
        var parked = await ParkedAsync(cluster.Silos);
        Assert.Equal(new StreamId($"purse/p{Unlucky}"), parked.Stream);

        await cluster.ReplaceAsync(cluster.Silos[1]);
        for (var i = 0; i < 20; i++)
            await book.SendAsync(new Fill($"p{i}", 1), CommandId.From("fill again", $"{i}"));
        Assert.Equal(parked.Position, (await ParkedAsync(cluster.Silos)).Position);
        await Wait.UntilAsync(
            async () => (await totals.AllowStale().QueryAsync().ToArrayAsync()).Count(
                row => row.Value == new PurseTotal(int.Parse(row.Key[1..], null) + 1, 2)) == 20,
            "the other projection shows each change once");
    }

    /// <summary>The event at which the projection is parked, by the silo that has the partition.</summary>
    private static async Task<RecordedEvent> ParkedAsync(IReadOnlyList<IHost> silos)
    {
        RecordedEvent? parked = null;
        await Wait.UntilAsync(
            () => (parked = silos.SelectMany(silo => silo.Services.GetRequiredService<IProjections>().Status)
                .FirstOrDefault(status => status.State == ProjectionState.Parked)?.ParkedAt) is not null, "a projection is parked");
        return parked!;
    }

    private sealed record LuckyPurse(int Changes);

    [Projection("lucky_purses", Order = ProjectionOrder.ByPartition)]
    private sealed class LuckyPurses : IDocumentProjection<LuckyPurse>
    {
        public IEnumerable<string> KeysOf(ProjectedEvent projected) => ["all"];

        public LuckyPurse? Apply(string key, LuckyPurse? document, ProjectedEvent projected) => projected.Body is Changed { By: Unlucky }
            ? throw new InvalidOperationException("An unlucky number.")
            : new LuckyPurse((document?.Changes ?? 0) + 1);
    }
}

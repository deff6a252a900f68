using Daybook.Projections;
using Daybook.Testing.Clusters;

namespace Daybook.Testing.Tests.Ordering;

/// <summary>Three simulated silos whose limit of requests is far below the number of partitions that their consumers poll.</summary>
public sealed class RequestLimitTests
{
    private const int Partitions = 24, Limit = 4;

    private static readonly CommandOptions s_waits = new() { WaitFor = ["chain"] };

    [Fact]
    public void Polls_and_waits_leave_room_for_commands_and_reads() => Run(async (cluster, silos) =>
    {
        for (var i = 1; i <= 12; i++)
        {
            var silo = silos[i % silos.Length];
            var id = cluster.NewId();

            var outcome = await silo.SendAsync(new RingBoth(i, i + 1, i), id, s_waits);

            Assert.Null(Assert.IsType<Outcome.Accepted>(outcome).Behind);
            Assert.Equal(2 * i, (await silo.ReadModel<Chain>().GetAsync(Chain.Key))!.Count);
            Assert.NotNull((await silo.ReadAsync<Bell>(i)).State);
            Assert.IsType<Outcome.Accepted>(await silo.OutcomeOfAsync(id)); // asks every partition
        }
    });

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Commands_and_reads_beyond_the_limit_are_refused(bool writes) => Run(async (cluster, silos) =>
    {
        var sender = silos[0];
        var bell = Enumerable.Range(0, 100).First(key => !sender.Node.Owns(sender.Node.PartitionOf(StreamId.For("bell", $"{key}"))));
        await sender.SendAsync(new Ring(bell, 0), cluster.NewId());

        var calls = Enumerable.Range(1, Limit + 1).Select(number => writes
            ? (Task)sender.SendAsync(new Ring(bell, number), cluster.NewId()).AsTask()
            : sender.ReadAsync<Bell>(bell).AsTask()).ToArray();

        await Task.WhenAll(calls[..Limit]);
        Assert.Equal(ErrorCode.Overloaded, (await Assert.ThrowsAsync<DaybookException>(() => calls[Limit])).Code);
    });

    private static void Run(Func<SimulatedCluster, Book[], Task> test)
    {
        var book = new DaybookBuilder().AddHandlers(typeof(Bells)).AddProjection<Ordered, Chain>()
            .Configure(options => options.MaxRequestsInFlight = Limit);
        var settings = new ClusterSettings
        {
            Partitions = Partitions, IsSpread = true, HasLinks = true, KeepsOptions = true, LosesMessages = false,
            FaultEvery = Timeout.InfiniteTimeSpan,
        };
        SimulatedCluster.Run(1, book, async cluster =>
        {
            while (cluster.Books.Any(silo => silo.Partitions.Count(partition => partition.IsOwned) is 0 or > Partitions / 2))
                await Task.Delay(TimeSpan.FromSeconds(5), cluster.Time);
            await cluster.RestAsync();
            await test(cluster, [.. cluster.Books]);
        }, settings);
    }

    [Projection("chain")]
    private sealed class Ordered : ChainProjection;
}

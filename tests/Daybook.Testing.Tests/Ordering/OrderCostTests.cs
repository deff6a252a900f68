using Daybook.Coordination;
using Daybook.Core.Log;
using Daybook.Core.Rpc;
using Daybook.Testing.Clusters;

namespace Daybook.Testing.Tests.Ordering;

/// <summary>What the order costs three simulated silos, when commands come alone and when none come.</summary>
public sealed class OrderCostTests
{
    private const int Silos = 3, Commands = 10, KindAt = 17, TicketBytes = 16;

    private readonly List<(RpcKind Kind, PartitionId Partition)> _requests = [];
    private int _ceilings;
    private int _manifests;

    [Theory, InlineData(8), InlineData(48)]
    public void Lone_command_costs_a_request_and_a_ceiling_for_each_silo_not_for_each_partition(int partitions)
    {
        Run(partitions, async cluster =>
        {
            for (var number = 1; number <= Commands; number++)
                await RingAsync(cluster, number);

            var bounds = _requests.Count(request => request.Kind is RpcKind.Bound or RpcKind.OwnerBounds);
            Assert.InRange(bounds, Commands, Commands * (Silos - 1));
            Assert.InRange(_ceilings, Commands, Commands * Silos);
            Assert.InRange(_manifests, 0, Commands);
        });
    }

    [Theory, InlineData(8), InlineData(48)]
    public void Idle_build_polls_each_silo_twice_a_second_and_no_partition(int partitions)
    {
        const int Seconds = 20;
        Run(partitions, async cluster =>
        {
            await Task.Delay(TimeSpan.FromSeconds(Seconds), cluster.Time);

            var polls = _requests.Where(request => request.Kind == RpcKind.OwnerSteps)
                .CountBy(request => cluster.Books.Single(silo => silo.Engine.Router.Owns(request.Partition))).ToList();
            Assert.DoesNotContain(_requests, request => request.Kind == RpcKind.Steps);
            Assert.Equal(Silos - 1, polls.Count);
            Assert.All(polls, silo => Assert.InRange(silo.Value, Seconds, (2 * Seconds) + 1));
        });
    }

    [Fact]
    public void Idle_build_gets_an_event_of_any_partition_without_waiting_for_a_poll_to_end() => Run(8, async cluster =>
    {
        for (var bell = 0; bell < 16; bell++)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(11_000 + (70 * bell)), cluster.Time);
            var outcome = await cluster.SendAsync(new Ring(bell, bell));
            var accepted = cluster.Time.GetTimestamp();

            await cluster.Books.First().Projections.WaitForAsync("chain", outcome);

            Assert.InRange(cluster.Time.GetElapsedTime(accepted), TimeSpan.Zero, TimeSpan.FromMilliseconds(300));
        }
    });

    private void Run(int partitions, Func<SimulatedCluster, Task> test)
    {
        var book = new DaybookBuilder().AddHandlers(typeof(Bells)).AddProjection<ChainProjection, Chain>()
            .Configure(options => options.Partitions = partitions);
        SimulatedCluster.Run(1, book, async cluster =>
        {
            await SettleAsync(cluster, partitions);
            await RingAsync(cluster, 0);
            _requests.Clear();
            _ceilings = 0;
            _manifests = 0;
            await test(cluster);
        }, Settings());
    }

    private static async Task SettleAsync(SimulatedCluster cluster, int partitions)
    {
        while (!IsSpreadEvenly())
            await Task.Delay(TimeSpan.FromSeconds(5), cluster.Time);
        await cluster.RestAsync();

        bool IsSpreadEvenly() => cluster.Books.Select(each => each.Partitions.Count(partition => partition.IsOwned)).ToList() is var shares
            && shares.Count == Silos && shares.Sum() == partitions && shares.Min() >= partitions / (Silos + 1);
    }

    /// <summary>Waits for the read model, and then until every ceiling has run out.</summary>
    private static async Task RingAsync(SimulatedCluster cluster, int number)
    {
        var outcome = await cluster.Books.First().SendAsync(new Ring(1, number), cluster.NewId(), new() { WaitFor = ["chain"] });
        Assert.Null(Assert.IsType<Outcome.Accepted>(outcome).Behind);
        await Task.Delay(TimeSpan.FromSeconds(2), cluster.Time);
    }

    /// <summary>The partition of these requests follows their kind, and fits in one byte.</summary>
    private static (RpcKind, PartitionId) Describe(byte[] request)
    {
        var at = request[0] == RpcFrame.TicketFormat ? KindAt + TicketBytes : KindAt;
        return ((RpcKind)request[at], new PartitionId(request.ElementAtOrDefault(at + 1)));
    }

    private ClusterSettings Settings() => new()
    {
        Nodes = Silos, IsSpread = true, HasLinks = true, KeepsOptions = true, LosesMessages = false, FaultEvery = Timeout.InfiniteTimeSpan,
        TamperWithFrame = frame =>
        {
            _requests.AddRange(
                from letter in LetterFrame.Read(frame).Letters
                where letter is { Kind: LetterKind.Request, Bytes: [RpcFrame.Format or RpcFrame.TicketFormat, ..] and { Length: > KindAt } }
                select Describe(letter.Bytes));
            return frame;
        },
        Tamper = (key, value) =>
        {
            _ceilings += CoordinationKey.IsChild(BookKeys.Ceilings, key) ? 1 : 0;
            _manifests += CoordinationKey.IsChild(BookKeys.Journals, key) ? 1 : 0;
            return value;
        },
    };
}

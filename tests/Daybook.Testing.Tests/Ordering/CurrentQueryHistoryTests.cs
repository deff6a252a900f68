using Daybook.Core.Rpc;
using Daybook.Projections;
using Daybook.Testing.Clusters;

namespace Daybook.Testing.Tests.Ordering;

/// <summary>Clients send commands and query any node. A query must show every command that any client saw acknowledged before it.</summary>
[Slow]
public sealed class CurrentQueryHistoryTests
{
    private const int Clients = 3, Steps = 25, Recent = 6;

    private static readonly ClusterSettings s_silos = new() { IsSpread = true, HasLinks = true, Partitions = 4 };
    private static readonly ClusterSettings s_calm = s_silos with { LosesMessages = false, FaultEvery = Timeout.InfiniteTimeSpan };

    private readonly List<(int Number, int Events)> _acknowledged = [];
    private readonly List<string> _stale = [];
    private int _answered;

    [Theory, InlineData(false, false), InlineData(false, true), InlineData(true, false), InlineData(true, true)]
    public void No_query_is_stale_while_owners_are_killed_frozen_and_cut_off(bool isByPartition, bool hasOneOwner)
    {
        var settings = hasOneOwner ? new ClusterSettings { Forwards = true, Partitions = 4 } : s_silos;
        var seeds = Tier.Size(5, 200);

        for (var seed = 1; seed <= seeds; seed++)
            SimulatedCluster.Run(seed, Builder(isByPartition), cluster => RunAsync(cluster, model => model), settings);

        Assert.Empty(_stale);
        Assert.InRange(_answered, seeds * Clients * Steps / 2, int.MaxValue);
    }

    [Fact]
    public void Checker_finds_queries_that_do_not_wait()
    {
        SimulatedCluster.Run(1, Builder(isByPartition: false), cluster => RunAsync(cluster, model => model.AllowStale()), s_calm);

        Assert.NotEmpty(_stale);
    }

    /// <summary>A sole owner reads the ends from its own memory, and its runner has reached them.</summary>
    [Theory, InlineData(false), InlineData(true)]
    public void Replaced_owner_gives_stale_results_only_if_it_trusts_its_dead_lease(bool trusts)
    {
        var settings = s_calm with { IsSpread = false, HasLinks = false, Bug = trusts ? ClusterBug.TrustedDeadLease : ClusterBug.None };
        SimulatedCluster.Run(1, Builder(isByPartition: false), async cluster =>
        {
            var former = await cluster.RestAsync();
            cluster.Nodes.Single(node => node.Book == former).ExpireUnnoticed(TimeSpan.FromMinutes(1));
            while (cluster.Books.FirstOrDefault(book => book != former && book.Partitions.All(each => each.IsOwned)) is null)
                await Task.Delay(TimeSpan.FromMilliseconds(10), cluster.Time);
            var successor = cluster.Books.First(book => book != former && book.Partitions.All(each => each.IsOwned));
            await successor.Admin.PauseConsumerAsync("numbers", "so that the shared sink does not get the command");
            Assert.IsType<Outcome.Accepted>(await successor.SendAsync(new Ring(1, 1), cluster.NewId()));
            _acknowledged.Add((1, 1));
            await QueryAsync(former.ReadModel<Chain>());
        }, settings);

        Assert.Equal(trusts ? 1 : 0, _stale.Count);
    }

    [Theory, InlineData(16), InlineData(64)]
    public void Lone_query_costs_one_request_to_each_silo_however_many_partitions_there_are(int partitions)
    {
        const int Silos = 4, KindAt = 17, TicketBytes = 16;
        var requests = 0;
        var settings = s_calm with
        {
            Nodes = Silos, Partitions = partitions,
            TamperWithFrame = frame =>
            {
                requests += LetterFrame.Read(frame).Letters.Count(letter => letter.Kind == LetterKind.Request
                    && (RpcKind)letter.Bytes[KindAt + (letter.Bytes[0] == RpcFrame.TicketFormat ? TicketBytes : 0)]
                        is RpcKind.Reach or RpcKind.Ends or RpcKind.Extent or RpcKind.Projected or RpcKind.Barrier);
                return frame;
            },
        };
        SimulatedCluster.Run(1, Builder(isByPartition: false), async cluster =>
        {
            while (cluster.Books.Count(book => book.Partitions.Count(each => each.IsOwned) >= partitions / Silos / 2) < Silos)
                await Task.Delay(TimeSpan.FromSeconds(5), cluster.Time);
            await Task.Delay(TimeSpan.FromMinutes(1), cluster.Time);
            await cluster.SendAsync(new RingBoth(1, 2, 1));
            foreach (var silo in cluster.Books)
            {
                await silo.ReadModel<Chain>().GetAsync("1");
                requests = 0;
                Assert.Equal(2, (await silo.ReadModel<Chain>().GetAsync("1"))!.Count);
                Assert.InRange(requests, Silos - 1, Silos);
            }
        }, settings);
    }

    private static DaybookBuilder Builder(bool isByPartition)
    {
        var builder = new DaybookBuilder().AddHandlers(typeof(Bells));
        return isByPartition ? builder.AddProjection<NumbersByPartition, Chain>() : builder.AddProjection<Numbers, Chain>();
    }

    private Task RunAsync(SimulatedCluster cluster, Func<IReadModel<Chain>, IReadModel<Chain>> choose)
    {
        _acknowledged.Clear();
        return cluster.RunClientsAsync(Clients, async client =>
        {
            for (var step = 0; step < Steps; step++)
            {
                var number = (client * Steps) + step;
                var command = Bells.Any(cluster.Random, number);
                Assert.IsType<Outcome.Accepted>(await cluster.SendAsync(command));
                _acknowledged.Add((number, command is RingBoth ? 2 : 1));
                if (cluster.Nodes[cluster.Random.Next(cluster.Nodes.Count)] is { Book: { } book } node)
                    await UnlessGoneAsync(QueryAsync(choose(book.ReadModel<Chain>())), node.Gone);
                await Task.Delay(TimeSpan.FromMilliseconds(cluster.Random.Next(400)), cluster.Time);
            }
        });
    }

    private static async Task UnlessGoneAsync(Task query, CancellationToken gone)
    {
        try
        {
            await query.WaitAsync(gone);
        }
        catch (OperationCanceledException) when (gone.IsCancellationRequested)
        {
        }
    }

    /// <summary>A refusal is no stale result.</summary>
    private async Task QueryAsync(IReadModel<Chain> model)
    {
        var expected = _acknowledged.TakeLast(Recent).ToList();
        try
        {
            var found = await model.GetManyAsync([.. expected.Select(each => $"{each.Number}")]);
            _answered++;
            _stale.AddRange(expected.Where(each => found.GetValueOrDefault($"{each.Number}")?.Count != each.Events)
                .Select(each => $"{each}"));
        }
        catch (DaybookException e) when (e.Code is ErrorCode.Unavailable or ErrorCode.Closed)
        {
        }
    }

    /// <summary>Counts the events of each command.</summary>
    [Projection("numbers")]
    private class Numbers : ChainProjection, IDocumentProjection<Chain>
    {
        IEnumerable<string> IDocumentProjection<Chain>.KeysOf(ProjectedEvent projected) =>
            projected.Body is Rang rang ? [$"{rang.Command}"] : [];
    }

    [Projection("numbers", Order = ProjectionOrder.ByPartition)]
    private sealed class NumbersByPartition : Numbers;
}

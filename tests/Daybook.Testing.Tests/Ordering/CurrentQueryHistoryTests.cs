using Daybook.Core.Rpc;
using Daybook.Servers;
using Daybook.Servers.Histories;
using Daybook.Testing.Clusters;
using Xunit.Abstractions;

namespace Daybook.Testing.Tests.Ordering;

/// <summary>Clients send commands and query any node. A query must show every command that any client saw acknowledged before it.
/// DAYBOOK_SEEDS sets the length of each campaign.</summary>
[Slow]
public sealed class CurrentQueryHistoryTests(ITestOutputHelper output)
{
    private const string Silos = "silos", Leases = "spread by leases", OneOwner = "one owner";

    private static readonly ClusterSettings s_silos = new() { IsSpread = true, HasLinks = true, Partitions = 4 };
    private static readonly ClusterSettings s_calm = s_silos with { LosesMessages = false, FaultEvery = Timeout.InfiniteTimeSpan };

    [Theory]
    [InlineData(Silos, false), InlineData(Leases, false), InlineData(OneOwner, false)]
    [InlineData(Silos, true), InlineData(Leases, true), InlineData(OneOwner, true)]
    public void No_query_is_stale_while_owners_fail_builds_move_and_the_sink_loses_commits(string hosting, bool isByPartition)
    {
        var runs = Enumerable.Range(1, Setting.Number("DAYBOOK_SEEDS", Tier.Size(3, soak: 200))).Select(seed =>
        {
            var run = new QueryCampaign();
            run.Run(seed, isByPartition, SettingsOf(hosting));
            Assert.True(run.Checker.Wrong is [], $"Seed {seed}: {string.Join('\n', run.Checker.Wrong)}");
            return (run.Checker.Answered, run.Losses, HasMoved: run.Epoch > 1);
        }).ToList();
        var answered = runs.Sum(run => run.Answered);
        var losses = runs.Sum(run => run.Losses);
        output.WriteLine($"{runs.Count} seeds, {answered} queries, {losses} losses of commits");

        Assert.InRange(answered, runs.Count * QueryCampaign.Commands, int.MaxValue);
        Assert.InRange(losses, runs.Count, int.MaxValue);
        Assert.Contains(runs, run => run.HasMoved);
    }

    /// <summary>The bugs leave out the four rules of current queries, in their order.</summary>
    [Theory]
    [InlineData(nameof(ClusterBug.JoinedRound))]
    [InlineData(nameof(ClusterBug.TrustedDeadLease))]
    [InlineData(nameof(ClusterBug.UncoveredPartition))]
    [InlineData(nameof(ClusterBug.UncheckedRead))]
    public void Checker_finds_a_stale_query_without_any_one_rule(string bug)
    {
        const int Seeds = 100;
        var settings = SettingsOf(bug == nameof(ClusterBug.TrustedDeadLease) ? OneOwner : Silos);
        for (var seed = 1; seed <= Seeds; seed++)
        {
            var broken = new QueryCampaign();
            broken.Run(seed, isByPartition: false, settings with { Bug = Enum.Parse<ClusterBug>(bug) });
            if (broken.Checker.Wrong.FirstOrDefault(document => document.IsStale) is not { } stale)
                continue;
            output.WriteLine($"Seed {seed}: {stale}");
            var sound = new QueryCampaign();
            sound.Run(seed, isByPartition: false, settings);
            Assert.Empty(sound.Checker.Wrong);
            return;
        }
        Assert.Fail($"{Seeds} seeds with {bug} looked right.");
    }

    /// <summary>A sole owner reads the ends from its own memory, and its runner has reached them.</summary>
    [Theory, InlineData(false), InlineData(true)]
    public void Replaced_owner_gives_stale_results_only_if_it_trusts_its_dead_lease(bool trusts)
    {
        var settings = s_calm with { IsSpread = false, HasLinks = false, Bug = trusts ? ClusterBug.TrustedDeadLease : ClusterBug.None };
        var checker = new CurrentQueryChecker(recent: 1);
        SimulatedCluster.Run(1, QueryCampaign.Builder(isByPartition: false), async cluster =>
        {
            var former = await cluster.RestAsync();
            cluster.Nodes.Single(node => node.Book == former).ExpireUnnoticed(TimeSpan.FromMinutes(1));
            while (cluster.Books.FirstOrDefault(book => book != former && book.Partitions.All(each => each.IsOwned)) is null)
                await Task.Delay(TimeSpan.FromMilliseconds(10), cluster.Time);
            var successor = cluster.Books.First(book => book != former && book.Partitions.All(each => each.IsOwned));
            await successor.Admin.PauseConsumerAsync("numbers", "so that the shared sink does not get the command");
            await checker.SendAsync(["1"], () => successor.SendAsync(new Ring(1, 1), cluster.NewId()).AsTask());
            await checker.QueryAsync("former owner", keys => QueryCampaign.ReadAsync(former.ReadModel<Chain>(), keys));
        }, settings);

        Assert.Equal(trusts ? 1 : 0, checker.Wrong.Count);
    }

    [Theory, InlineData(16), InlineData(64)]
    public void Lone_query_costs_one_request_to_each_silo_however_many_partitions_there_are(int partitions)
    {
        const int Nodes = 4, KindAt = 17, TicketBytes = 16;
        var requests = 0;
        var settings = s_calm with
        {
            Nodes = Nodes, Partitions = partitions,
            TamperWithFrame = frame =>
            {
                requests += LetterFrame.Read(frame).Letters.Count(letter => letter.Kind == LetterKind.Request
                    && (RpcKind)letter.Bytes[KindAt + (letter.Bytes[0] == RpcFrame.TicketFormat ? TicketBytes : 0)]
                        is RpcKind.Reach or RpcKind.Ends or RpcKind.Extent or RpcKind.Projected or RpcKind.Barrier);
                return frame;
            },
        };
        SimulatedCluster.Run(1, QueryCampaign.Builder(isByPartition: false), async cluster =>
        {
            while (cluster.Books.Count(book => book.Partitions.Count(each => each.IsOwned) >= partitions / Nodes / 2) < Nodes)
                await Task.Delay(TimeSpan.FromSeconds(5), cluster.Time);
            await Task.Delay(TimeSpan.FromMinutes(1), cluster.Time);
            await cluster.SendAsync(new RingBoth(1, 2, 1));
            foreach (var silo in cluster.Books)
            {
                await silo.ReadModel<Chain>().GetAsync("1");
                requests = 0;
                Assert.Equal(2, (await silo.ReadModel<Chain>().GetAsync("1"))!.Count);
                Assert.InRange(requests, Nodes - 1, Nodes);
            }
        }, settings);
    }

    private static ClusterSettings SettingsOf(string hosting) => (hosting switch
    {
        Silos => s_silos,
        Leases => s_silos with { HasLinks = false },
        _ => new ClusterSettings { Forwards = true, Partitions = 4 },
    }) with { FaultEvery = TimeSpan.FromSeconds(2) };
}

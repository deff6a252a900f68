using Daybook.Projections;
using Daybook.Testing.Clusters;
using Daybook.Testing.Simulation;
using Daybook.Testing.Tests.Lives;

namespace Daybook.Testing.Tests.Clusters;

/// <summary>An atomic projection in a failing cluster. Set DAYBOOK_SEEDS to look further.</summary>
public sealed class AtomicProjectionTests
{
    private const int Clients = 6, Purchases = 6, Accounts = 5;

    private static readonly int s_seeds =
        int.TryParse(Environment.GetEnvironmentVariable("DAYBOOK_SEEDS"), out var seeds) ? seeds : Tier.Size(2, soak: 100);

    private readonly HashSet<int> _totals = [];
    private int _shown;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Total_is_constant_in_every_commit_and_a_wait_shows_the_whole_transaction(bool isSpread) =>
        Explore<Trial>(s_seeds, isSpread, waits: true);

    [Fact]
    public void Same_check_finds_part_of_a_transaction_in_an_ordinary_projection()
    {
        var found = Assert.Throws<SimulationException>(() => Explore<OrdinaryTrial>(seeds: 10, isSpread: false, waits: false));
        Assert.Contains("A commit had part of a transaction", found.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Partition_without_an_owner_stalls_it_visibly_until_it_is_back() => SimulatedCluster.Explore(
        seeds: 3, Register<Trial>,
        async cluster =>
        {
            var book = await cluster.RestAsync().ConfigureAwait(false);
            await BuyAsync(cluster, 0, waits: true).ConfigureAwait(false);
            if (book.Partitions.Count == 1)
                return;
            var (lead, away) = (cluster.Books.Single(each => each.Partitions[0].IsOwned), new PartitionId(1));
            await Task.WhenAll(cluster.Books.Select(each => IBookHost.Of(each).Node!.StopAsync(away).AsTask())).ConfigureAwait(false);
            await Task.Delay(TimeSpan.FromSeconds(70), cluster.Time).ConfigureAwait(false);

            var stalled = lead.Projections.Status[0];
            Assert.Equal((ProjectionState.Retrying, true), (stalled.State, stalled.IsOverdue));
            Assert.Contains("artition 1", stalled.Error, StringComparison.Ordinal);
            IBookHost.Of(lead).Node!.Start(away);
            await BuyAsync(cluster, 1, waits: true).ConfigureAwait(false);
            await Task.Delay(TimeSpan.FromSeconds(10), cluster.Time).ConfigureAwait(false);
            Assert.Equal((6, ProjectionState.Running), (_shown, lead.Projections.Status[0].State));
        },
        Settings(isSpread: true) with { FaultEvery = Timeout.InfiniteTimeSpan, LosesMessages = false });

    private static void Register<TProjection>(DaybookBuilder book)
        where TProjection : Trial => EagerBatches.Install(
        book.AddHandlers(typeof(AccountHandlers)).AddProjection<TProjection, TrialBalance>().AddProjection<Tickets, TicketEvents>());

    private ClusterSettings Settings(bool isSpread) => new()
    {
        IsSpread = isSpread,
        FaultEvery = TimeSpan.FromMilliseconds(400),
        WatchSink = sink => new WatchedSink(sink, document =>
        {
            if (document is not TrialBalance trial)
                return;
            _totals.Add(trial.Total);
            _shown = trial.Movements;
        }),
    };

    private void Explore<TProjection>(int seeds, bool isSpread, bool waits)
        where TProjection : Trial => SimulatedCluster.Explore(
        seeds, Register<TProjection>,
        async cluster =>
        {
            _totals.Clear();
            var tickets = _shown = 0;
            await cluster.RunClientsAsync(Clients, async client =>
            {
                for (var i = 0; i < Purchases; i++)
                {
                    await BuyAsync(cluster, tickets++, waits && (client + i) % 3 == 0).ConfigureAwait(false);
                    await Task.Delay(cluster.Random.Next(2) * cluster.Random.Next(400) * TimeSpan.FromMilliseconds(1), cluster.Time)
                        .ConfigureAwait(false);
                }
            }).ConfigureAwait(false);
            await cluster.RestAsync().ConfigureAwait(false);
            while (_shown < 3 * tickets)
                await Task.Delay(TimeSpan.FromMilliseconds(100), cluster.Time).ConfigureAwait(false);
            Assert.Equal(3 * tickets, _shown);
            Assert.True(_totals.All(total => total == 0), $"A commit had part of a transaction: {string.Join(", ", _totals)}");
        },
        Settings(isSpread));

    /// <summary>Makes a purchase of three events, and perhaps waits for its position in any process.</summary>
    private static async Task BuyAsync(SimulatedCluster cluster, int ticket, bool waits)
    {
        var from = cluster.Random.Next(Accounts);
        var purchase = new Purchase($"a{from}", $"a{(from + cluster.Random.Next(1, Accounts)) % Accounts}", "fees", 1 + ticket, ticket);
        var accepted = Assert.IsType<Outcome.Accepted>(await cluster.SendAsync(purchase).ConfigureAwait(false));
        if (!waits)
            return;
        var shown = await cluster.InsistAsync(async book =>
        {
            await book.Projections.WaitForAsync("tickets", accepted.Position).ConfigureAwait(false);
            return await book.ReadModel<TicketEvents>().GetAsync($"{ticket}").ConfigureAwait(false);
        }).ConfigureAwait(false);
        Assert.Equal(3, shown?.Count);
    }

    public sealed record TicketEvents(int Count);

    [Projection("tickets", Order = ProjectionOrder.ByCommand)]
    public sealed class Tickets : IDocumentProjection<TicketEvents>
    {
        public IEnumerable<string> KeysOf(ProjectedEvent projected) => projected.Body is Lives.Moved moved ? [$"{moved.Ticket}"] : [];

        public TicketEvents? Apply(string key, TicketEvents? document, ProjectedEvent projected) => new((document?.Count ?? 0) + 1);
    }

    [Projection(Trial.Name, Order = ProjectionOrder.ByPartition)]
    public sealed class OrdinaryTrial : Trial;
}

using Daybook.BookKeeper;
using Daybook.Postgres;
using Daybook.Projections;
using Daybook.ZooKeeper.Coordination;
using Daybook.ZooKeeper;

namespace Daybook.Orleans.Silo;

// The domain of these tests: purses, and payments from one to another.
[EventType("purse.changed")]
public sealed record Changed(int By);

[Aggregate("purse")]
public sealed record Purse(int Coins)
{
    public static Purse Create(Changed e) => new(e.By);

    public Purse Apply(Changed e) => new(Coins + e.By);
}

public sealed record Fill(string Purse, int By);

public sealed record Pay(string From, string To, int Coins);

/// <summary>A payment that also pays a fee of one coin.</summary>
public sealed record PayWithFee(string From, string To, string Fees, int Coins);

public static class PurseHandlers
{
    public static Decision Handle(Fill c, Purse? purse) => Decision.Emit(new Changed(c.By));

    public static Decision Handle(Pay c, Purse from, Purse? to) =>
        from.Coins < c.Coins ? Decision.Reject("too-little")
            : Decision.On(c.From).Emit(new Changed(-c.Coins)).On(c.To).Emit(new Changed(c.Coins));

    public static Decision Handle(PayWithFee c, Purse from, Purse to, Purse fees) =>
        from.Coins <= c.Coins ? Decision.Reject("too-little")
            : Decision.On(c.From).Emit(new Changed(-c.Coins - 1)).On(c.To).Emit(new Changed(c.Coins)).On(c.Fees).Emit(new Changed(1));
}

public static class PurseBook
{
    /// <summary>A silo that joins another one gets half of them: enough to stop one at each <see cref="MoveStep"/>.</summary>
    public const int Partitions = 16;

    /// <summary>Keeps the purses of a cluster on its bookies. A killed silo loses its leases after 4 s.</summary>
    public static DaybookBuilder UsePurses(this DaybookBuilder book, string zooKeeper, string cluster)
    {
        book.UseBookKeeper(new BookKeeperOptions(ZooKeeper(zooKeeper)), $"/{cluster}");
        return book.AddHandlersFrom<Purse>().Configure(options => options.Partitions = Partitions);
    }

    /// <inheritdoc cref="BookieDetour"/>
    public static DaybookBuilder DetourBookies(this DaybookBuilder book, string zooKeeper, string cluster, string ports) => book.UseLedgers(
        async token => await BookieDetour.OpenAsync(new BookKeeperOptions(ZooKeeper(zooKeeper)), $"/{cluster}", ports, token));

    /// <summary>Stops partitions that move here on their way; see <see cref="HaltingCoordinator"/>.</summary>
    public static DaybookBuilder HaltMoves(this DaybookBuilder book, string zooKeeper, string cluster) => book.UseCoordinator(
        async token => new HaltingCoordinator(await ZooKeeperCoordinator.OpenAsync(ZooKeeper(zooKeeper), $"/{cluster}", token)));

    /// <summary>Keeps the totals of the purses in PostgreSQL.</summary>
    public static DaybookBuilder UsePurseTotals(this DaybookBuilder book, string postgres) =>
        book.UsePostgresProjections(postgres).AddProjection<PurseTotals, PurseTotal>();

    /// <summary>Adds all read models, timers and reactions, with their progress in PostgreSQL.</summary>
    public static DaybookBuilder UsePurseConsumers(this DaybookBuilder book, string postgres) =>
        book.UsePurseTotals(postgres).AddOrders().AddTableProjection<PurseSums, PurseSum>().AddProjection<PurseChains, PurseChain>();

    /// <summary>Adds the timers, the reaction and the read model of orders.</summary>
    public static DaybookBuilder AddOrders(this DaybookBuilder book) => book.AddTimers().AddReaction<Invoicing>()
        .AddProjection<EventCounts, EventCount>().ConfigureProjections(options => options with { MaxRetryDelay = TimeSpan.FromSeconds(2) });

    private static ZooKeeperOptions ZooKeeper(string servers) => new(servers) { SessionTimeout = TimeSpan.FromSeconds(4) };
}

/// <param name="Coins">What is in the purse.</param>
/// <param name="Changes">How often that changed.</param>
public sealed record PurseTotal(int Coins, int Changes);

[Projection("purse_totals")]
public class PurseTotals : IDocumentProjection<PurseTotal>
{
    public IEnumerable<string> KeysOf(ProjectedEvent projected) => projected.Body is Changed
        ? [projected.Recorded.Stream.Value["purse/".Length..]] : [];

    public PurseTotal? Apply(string key, PurseTotal? document, ProjectedEvent projected) =>
        new((document?.Coins ?? 0) + ((Changed)projected.Body).By, (document?.Changes ?? 0) + 1);
}

[Projection("purse_totals", Order = ProjectionOrder.ByPartition)]
public sealed class PurseTotalsByPartition : PurseTotals;

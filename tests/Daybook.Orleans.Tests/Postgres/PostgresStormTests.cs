using Daybook.Hosting;
using Daybook.Orleans.Silo;
using Daybook.Orleans.Tests.Silos;
using Daybook.Postgres;
using Daybook.Projections;
using Daybook.Servers.Debian;
using Daybook.Servers.Postgres;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Xunit.Abstractions;

namespace Daybook.Orleans.Tests.Postgres;

/// <summary>The clients and the variables of <see cref="StormTests"/>, with real replicas and nothing but one PostgreSQL. The book
/// with spread partitions gets placement groups halfway, and the one with a single owner loses them.</summary>
[Soak, Collection(nameof(WholeMachine))]
public sealed class PostgresStormTests(ITestOutputHelper output) : IAsyncLifetime, IDisposable
{
    private const int TransactionsPerFault = 5_000, Replicas = 3;
    private static readonly TimeSpan s_patience = TimeSpan.FromMinutes(3);

    private readonly List<SupervisedReplica> _replicas = [];
    private PostgresServer? _postgres;
    private IHost? _inspector;
    private LoadBalancer? _balancer;
    private string _database = "postgres";

    [SkippableFact(typeof(MissingToolException))]
    public Task T1_T13_F1_F4_O3_O5_one_owner_does_everything_once_and_in_order_whatever_fails() => RunAsync(spreads: false);

    [SkippableFact(typeof(MissingToolException))]
    public Task T1_T13_F1_F4_O3_O5_spread_partitions_do_everything_once_and_in_order_whatever_fails() => RunAsync(spreads: true);

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        if (_postgres is not null)
            output.WriteLine(await SinkReport.OfAsync(_postgres.ConnectionStringTo(_database)));
        if (_inspector is not null)
            await _inspector.StopAsync();
        _inspector?.Dispose();
        await EndReplicasAsync();
        if (_postgres is not null)
            await _postgres.DisposeAsync();
    }

    public void Dispose() => _balancer?.Dispose();

    private async Task RunAsync(bool spreads)
    {
        var transactions = Setting.Number("DAYBOOK_STORM", 50_000);
        var (first, second) = StormPhase.Halves(
            spreads, Setting.Number("DAYBOOK_CHAOS_SEED", 20_261_226), Math.Max(1, transactions / TransactionsPerFault), transactions);
        var postgres = _postgres = await PostgresServer.StartAsync(
            new() { Fsync = true, Settings = new Dictionary<string, string> { ["max_connections"] = "400" } });
        var book = new CurrentBook(() => _balancer!);
        var (payments, lists, orders) = (new Payments(book, purses: 200), new Lists(book), new Orders(book, s_patience));
        var (hot, pots) = (new HotPayments(book, payments), new Pots(book));

        await RunPhaseAsync(first);
        var chain = await PurseChainCheck.ReadAsync(postgres.ConnectionStringTo(_database));
        await orders.PlaceBatchAsync(StormPhase.Pause).WaitAsync(s_patience);
        await RepartitionAsync(postgres, first, second).WaitAsync(3 * s_patience);
        hot.Repartitioned();
        await RunPhaseAsync(second);

        output.WriteLine($"{payments.Made:N0} payments, {orders.Made:N0} orders and {lists.Made:N0} uses of lists");
        var inspector = await JoinAsync(postgres, spreads, second.Rule).WaitAsync(s_patience);
        _balancer!.Local = inspector.Services.GetRequiredService<IDaybook>();
        await orders.CheckAsync(inspector.Services.GetRequiredService<IReadModel<EventCount>>()).WaitAsync(3 * s_patience);
        await payments.CheckAsync(inspector.Services.GetRequiredService<IReadModel<PurseTotal>>()).WaitAsync(s_patience);
        await PurseSumCheck.RunAsync(
            postgres.ConnectionStringTo(_database), inspector.Services.GetRequiredService<IReadModel<PurseTotal>>());
        await PurseChainCheck.RunAsync(postgres.ConnectionStringTo(_database), book, chain).WaitAsync(s_patience);
        await lists.CheckAsync();
        output.WriteLine(await pots.CheckAsync().WaitAsync(s_patience));
        output.WriteLine(await hot.CheckAsync().WaitAsync(s_patience));

        async Task RunPhaseAsync(StormPhase phase)
        {
            await StartReplicasAsync(postgres, spreads, phase.Rule);
            await payments.FillAsync().WaitAsync(s_patience);
            await orders.PlaceBatchAsync(remindAfter: TimeSpan.FromSeconds(2)).WaitAsync(s_patience); // pending when the first faults come
            await phase.RunAsync(
                hasDone => Storm.RageAsync(new PostgresStorm(postgres, [.. _replicas]).Kinds, phase.Seed, phase.Faults, output, hasDone),
                over => Task.WhenAll(payments.MakeAsync(clients: 50, over), hot.MakeAsync(clients: 30, over),
                    lists.UseAsync(clients: 8, over), orders.PlaceAsync(clients: 2, over), pots.UseAsync(clients: 4, over)),
                () => payments.Made + lists.Made, s_patience);
        }
    }

    /// <summary>The first replica starts alone, so that it owns the book when the first fault hits it.</summary>
    private async Task StartReplicasAsync(PostgresServer postgres, bool spreads, PlacementRule rule)
    {
        output.WriteLine($"{DateTime.UtcNow:HH:mm:ss} the placement rule is '{rule}'");
        while (_replicas.Count < Replicas)
        {
            _replicas.Add(new SupervisedReplica(postgres, _database, spreads, rule));
            await _replicas[^1].StartedAsync();
        }
        _balancer = new LoadBalancer([.. _replicas.Select(replica => replica.Port)]);
    }

    private async Task EndReplicasAsync()
    {
        _balancer?.Dispose();
        foreach (var (index, replica) in _replicas.Index())
        {
            output.WriteLine($"=== replica {index}\n{replica.Log}");
            await replica.DisposeAsync();
        }
        _replicas.Clear();
    }

    /// <summary>Kills the replicas, and moves their book to another database.</summary>
    private async Task RepartitionAsync(PostgresServer postgres, StormPhase first, StormPhase second)
    {
        const string Moved = "moved";
        await EndReplicasAsync();
        await postgres.QueryAsync($"create database {Moved}");
        await second.RepartitionAsync(new DaybookBuilder().UseStormBook(postgres.ConnectionStringTo(_database), first.Rule, Wait.Limit),
            new DaybookBuilder().UsePostgres(postgres.ConnectionStringTo(Moved)));
        _database = Moved;
    }

    /// <summary>A replica in this process, for the checks. It joins after the storm and has a long lease, because one that is declared
    /// dead ends its process.</summary>
    private async Task<IHost> JoinAsync(PostgresServer postgres, bool spreads, PlacementRule rule)
    {
        var builder = Host.CreateApplicationBuilder();
        builder.Logging.ClearProviders();
        builder.AddDaybook(book => book.UseStormBook(postgres.ConnectionStringTo(_database), rule, leaseTime: Wait.Limit)
            .OnReplicas(replicas => replicas.SpreadPartitions = spreads));
        _inspector = builder.Build();
        await _inspector.StartAsync();
        await _inspector.Services.GetRequiredService<IBookStatus>().ReadyAsync();
        return _inspector;
    }
}

using Daybook.Hosting;
using Daybook.Orleans.Silo;
using Daybook.Orleans.Tests.Silos;
using Daybook.Projections;
using Daybook.Servers.Debian;
using Daybook.Servers.Postgres;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Xunit.Abstractions;

namespace Daybook.Orleans.Tests.Postgres;

/// <summary>Tests that keep all cores busy, and whose leases would expire beside other tests.</summary>
[CollectionDefinition(nameof(WholeMachine), DisableParallelization = true)]
public sealed class WholeMachine;

/// <summary>The clients and the variables of <see cref="StormTests"/>, with real replicas and nothing but one PostgreSQL.</summary>
[Soak, Collection(nameof(WholeMachine))]
public sealed class PostgresStormTests(ITestOutputHelper output) : IAsyncLifetime
{
    private const int TransactionsPerFault = 5_000;
    private const int Progress = 100;
    private static readonly TimeSpan s_patience = TimeSpan.FromMinutes(3);

    private readonly List<SupervisedReplica> _replicas = [];
    private PostgresServer? _postgres;
    private IHost? _inspector;

    [SkippableFact(typeof(MissingToolException))]
    public Task T1_T13_F1_F4_O3_O5_one_owner_does_everything_once_and_in_order_whatever_fails() => RunAsync(spreads: false);

    [SkippableFact(typeof(MissingToolException))]
    public Task T1_T13_F1_F4_O3_O5_spread_partitions_do_everything_once_and_in_order_whatever_fails() => RunAsync(spreads: true);

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        if (_postgres is not null)
            output.WriteLine(await SinkReport.OfAsync(_postgres.ConnectionString));
        if (_inspector is not null)
            await _inspector.StopAsync();
        _inspector?.Dispose();
        foreach (var (index, replica) in _replicas.Index())
        {
            output.WriteLine($"=== replica {index}\n{replica.Log}");
            await replica.DisposeAsync();
        }
        if (_postgres is not null)
            await _postgres.DisposeAsync();
    }

    private async Task RunAsync(bool spreads)
    {
        var transactions = Setting.Number("DAYBOOK_STORM", 50_000);
        var postgres = await StartAsync(replicas: 3, spreads);
        using var book = new LoadBalancer([.. _replicas.Select(replica => replica.Port)]);
        var (payments, lists, orders) = (new Payments(book, purses: 200), new Lists(book), new Orders(book, s_patience));
        var (hot, pots) = (new HotPayments(book, payments), new Pots(book));
        await payments.FillAsync().WaitAsync(s_patience);
        await orders.PlaceBatchAsync(remindAfter: TimeSpan.FromSeconds(2)).WaitAsync(s_patience); // pending when the first faults come
        using var over = new CancellationTokenSource();
        var working = Task.WhenAll(payments.MakeAsync(clients: 50, over.Token), hot.MakeAsync(clients: 30, over.Token),
            lists.UseAsync(clients: 8, over.Token), orders.PlaceAsync(clients: 2, over.Token), pots.UseAsync(clients: 4, over.Token));

        var (kinds, seed) = (new PostgresStorm(postgres, [.. _replicas]).Kinds, Setting.Number("DAYBOOK_CHAOS_SEED", 20_261_226));
        await Storm.RageAsync(kinds, seed, Math.Max(1, transactions / TransactionsPerFault), output, async part =>
        {
            do
                await GoOnAsync(Made() + Progress);
            while (!working.IsCompleted && Made() < part * transactions);
        });
        await over.CancelAsync();
        await working.WaitAsync(s_patience);

        output.WriteLine($"{payments.Made:N0} payments, {orders.Made:N0} orders and {lists.Made:N0} uses of lists");
        var inspector = await JoinAsync(postgres, spreads).WaitAsync(s_patience);
        book.Local = inspector.Services.GetRequiredService<IDaybook>();
        await orders.CheckAsync(inspector.Services.GetRequiredService<IReadModel<EventCount>>()).WaitAsync(3 * s_patience);
        await payments.CheckAsync(inspector.Services.GetRequiredService<IReadModel<PurseTotal>>()).WaitAsync(s_patience);
        await PurseSumCheck.RunAsync(postgres.ConnectionString, inspector.Services.GetRequiredService<IReadModel<PurseTotal>>());
        await lists.CheckAsync();
        output.WriteLine(await pots.CheckAsync().WaitAsync(s_patience));
        output.WriteLine(await hot.CheckAsync().WaitAsync(s_patience));

        int Made() => payments.Made + lists.Made;

        Task GoOnAsync(int made) =>
            Wait.UntilAsync(() => working.IsCompleted || Made() >= made, $"clients made transaction {made:N0}", s_patience);
    }

    /// <summary>The first replica starts alone, so that it owns the book when the first fault hits it.</summary>
    private async Task<PostgresServer> StartAsync(int replicas, bool spreads)
    {
        _postgres = await PostgresServer.StartAsync(
            new() { Fsync = true, Settings = new Dictionary<string, string> { ["max_connections"] = "400" } });
        while (_replicas.Count < replicas)
        {
            _replicas.Add(new SupervisedReplica(_postgres, spreads));
            await _replicas[^1].StartedAsync();
        }
        return _postgres;
    }

    /// <summary>A replica in this process, for the checks. It joins after the storm and has a long lease, because one that is declared
    /// dead ends its process.</summary>
    private async Task<IHost> JoinAsync(PostgresServer postgres, bool spreads)
    {
        var builder = Host.CreateApplicationBuilder();
        builder.Logging.ClearProviders();
        builder.AddDaybook(book => book.UseStormReplicas(postgres.ConnectionString, spreads, leaseTime: Wait.Limit));
        _inspector = builder.Build();
        await _inspector.StartAsync();
        await _inspector.Services.GetRequiredService<IBookStatus>().ReadyAsync();
        return _inspector;
    }
}

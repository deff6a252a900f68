using Daybook.Orleans.Silo;
using Daybook.Projections;
using Daybook.Servers.BookKeeper;
using Daybook.Servers.Postgres;
using Daybook.Servers.ZooKeeper;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Orleans.Configuration;

namespace Daybook.Orleans.Tests.Silos;

/// <summary>Three ZooKeeper servers, three bookies, three silos and a PostgreSQL as processes, and a client of them in this one.</summary>
internal sealed class SiloCluster : IAsyncDisposable
{
    private const int Size = 3;
    private readonly IHost _client;

    private SiloCluster(ZooKeeperEnsemble zooKeeper, PostgresServer postgres) =>
        (ZooKeeper, Postgres, _client) = (zooKeeper, postgres, Connect(zooKeeper.ConnectString, postgres.ConnectionString));

    public PostgresServer Postgres { get; }

    public ZooKeeperEnsemble ZooKeeper { get; }

    public BookieProcess[] Bookies { get; private set; } = [];

    public SiloProcess[] Silos { get; private set; } = [];

    /// <summary>The book as the client has it.</summary>
    public IDaybook Book => _client.Services.GetRequiredService<IDaybook>();

    /// <summary>The read model as the client has it.</summary>
    public IReadModel<PurseTotal> Totals => _client.Services.GetRequiredService<IReadModel<PurseTotal>>();

    /// <summary>The read model of orders as the client has it.</summary>
    public IReadModel<EventCount> Counts => _client.Services.GetRequiredService<IReadModel<EventCount>>();

    public static async Task<SiloCluster> StartAsync()
    {
        var cluster = new SiloCluster(await ZooKeeperEnsemble.StartAsync(size: Size),
            await PostgresServer.StartAsync(new() { Settings = new Dictionary<string, string> { ["max_connections"] = "400" } }));
        var zooKeeper = cluster.ZooKeeper.ConnectString;
        cluster.Bookies = [await BookieProcess.StartAsync(zooKeeper),
            .. await Task.WhenAll(Enumerable.Range(1, Size - 1).Select(_ => BookieProcess.StartAsync(zooKeeper)))];
        cluster.Silos = await Task.WhenAll(Enumerable.Range(0, Size).Select(_ => cluster.StartSiloAsync()));
        await cluster._client.StartAsync();
        return cluster;
    }

    /// <summary>Starts silos in the place of those that have ended.</summary>
    public async Task ReplaceEndedAsync()
    {
        for (var i = 0; i < Size; i++)
        {
            if (!Silos[i].Process.HasExited)
                continue;
            var ended = Silos[i];
            Silos[i] = await StartSiloAsync();
            await ended.DisposeAsync();
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _client.StopAsync();
        _client.Dispose();
        await Task.WhenAll(Silos.Select(silo => silo.DisposeAsync().AsTask()));
        await Task.WhenAll(Bookies.Select(bookie => bookie.DisposeAsync().AsTask()));
        await ZooKeeper.DisposeAsync();
        await Postgres.DisposeAsync();
    }

    private Task<SiloProcess> StartSiloAsync() => SiloProcess.StartAsync(ZooKeeper.ConnectString, "purses", Postgres.ConnectionString);

    /// <summary>A client of silos.</summary>
    /// <param name="zooKeeper">Where they are.</param>
    /// <param name="postgres">Where their read models are; null if they have none.</param>
    public static IHost Connect(string zooKeeper, string? postgres = null)
    {
        var builder = Host.CreateApplicationBuilder();
        AddClient(builder, zooKeeper, postgres);
        return builder.Build();
    }

    /// <summary>Makes an application a client of silos.</summary>
    public static void AddClient(IHostApplicationBuilder builder, string zooKeeper, string? postgres = null)
    {
        builder.Logging.ClearProviders();
        builder.UseOrleansClient(client => client
            .UseDaybookClustering(zooKeeper)
            .Configure<ClusterOptions>(options => options.ClusterId = options.ServiceId = "purses"));
        builder.AddDaybookClient(book =>
        {
            book.AddHandlersFrom<Purse>().Configure(options => options.RequestTimeout = TimeSpan.FromSeconds(30));
            if (postgres is not null)
                book.UsePurseTotals(postgres).AddProjection<EventCounts, EventCount>();
        });
    }
}

using Daybook.Orleans.Silo;
using Daybook.Projections;
using Daybook.Servers.BookKeeper;
using Daybook.Servers.Network;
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

    private readonly List<(FaultProxy[] Bookies, FaultProxy Postgres)> _links = [];
    private int _brokenLinks;
    private bool _answersQueries;
    private IHost _client;
    private PlacementRule _rule;

    /// <summary>The id of the cluster of silos, which is also the root of their book and the database of their read models.</summary>
    private string _name = "purses";

    private SiloCluster(ZooKeeperEnsemble zooKeeper, PostgresServer postgres, PlacementRule rule)
    {
        (ZooKeeper, Postgres, _rule) = (zooKeeper, postgres, rule);
        _client = Connect(zooKeeper.ConnectString, ReadModels, _name);
    }

    public PostgresServer Postgres { get; }

    /// <summary>The connection string of the read models.</summary>
    public string ReadModels => Postgres.ConnectionStringTo(_name);

    public ZooKeeperEnsemble ZooKeeper { get; }

    public BookieProcess[] Bookies { get; private set; } = [];

    public SiloProcess[] Silos { get; private set; } = [];

    /// <summary>The book as the client has it.</summary>
    public IDaybook Book => _client.Services.GetRequiredService<IDaybook>();

    /// <summary>The read model as the client has it.</summary>
    public IReadModel<PurseTotal> Totals => _client.Services.GetRequiredService<IReadModel<PurseTotal>>();

    /// <summary>The read model of orders as the client has it.</summary>
    public IReadModel<EventCount> Counts => _client.Services.GetRequiredService<IReadModel<EventCount>>();

    /// <param name="rule">The placement rule of the book.</param>
    /// <param name="answersQueries">Whether each silo has a <see cref="QueryConsole"/>.</param>
    public static async Task<SiloCluster> StartAsync(PlacementRule rule, bool answersQueries = false)
    {
        var cluster = new SiloCluster(await ZooKeeperEnsemble.StartAsync(size: Size),
            await PostgresServer.StartAsync(new() { Settings = new Dictionary<string, string> { ["max_connections"] = "400" } }), rule);
        cluster._answersQueries = answersQueries;
        var zooKeeper = cluster.ZooKeeper.ConnectString;
        cluster.Bookies = [await BookieProcess.StartAsync(zooKeeper),
            .. await Task.WhenAll(Enumerable.Range(1, Size - 1).Select(_ => BookieProcess.StartAsync(zooKeeper)))];
        while (cluster._links.Count < Size)
            cluster._links.Add(([.. cluster.Bookies.Select(one => FaultProxy.Start(one.Port))], FaultProxy.Start(cluster.Postgres.Port)));
        await cluster.Postgres.QueryAsync($"create database {cluster._name}");
        await cluster.StartSilosAsync();
        return cluster;
    }

    /// <summary>Kills the silos, re-partitions their book on the same bookies, and starts new silos and a new client.</summary>
    public async Task RepartitionAsync(StormPhase next)
    {
        await EndSilosAsync();
        var from = new DaybookBuilder().UsePurses(ZooKeeper.ConnectString, _name).UsePlacement(_rule).UsePurseConsumers(ReadModels);
        (_name, _rule) = ($"{_name}_moved", next.Rule);
        _client = Connect(ZooKeeper.ConnectString, ReadModels, _name);
        await next.RepartitionAsync(from, new DaybookBuilder().UsePurses(ZooKeeper.ConnectString, _name));
        await Postgres.QueryAsync($"create database {_name}");
        await StartSilosAsync();
    }

    /// <summary>One of a silo's links, of another kind at each call.</summary>
    public (string Name, FaultProxy[] Link) NextLinkOf(int silo) => (_brokenLinks++ % 4) switch
    {
        0 => ("bookies", _links[silo].Bookies),
        1 => ("read models", [_links[silo].Postgres]),
        2 => ("peers", Silos[silo].Network.FromCallers),
        _ => ("ZooKeeper", Silos[silo].Network.ToZooKeeper),
    };

    /// <summary>Starts silos in the place of those that have ended.</summary>
    public async Task ReplaceEndedAsync()
    {
        for (var i = 0; i < Size; i++)
        {
            if (!Silos[i].Process.HasExited)
                continue;
            var ended = Silos[i];
            Silos[i] = await StartSiloAsync(i);
            await ended.DisposeAsync();
        }
    }

    public async ValueTask DisposeAsync()
    {
        await EndSilosAsync();
        await Task.WhenAll(Bookies.Select(bookie => bookie.DisposeAsync().AsTask()));
        foreach (var link in _links.SelectMany(links => links.Bookies.Append(links.Postgres)))
            await link.DisposeAsync();
        await ZooKeeper.DisposeAsync();
        await Postgres.DisposeAsync();
    }

    private async Task StartSilosAsync()
    {
        Silos = await Task.WhenAll(Enumerable.Range(0, Size).Select(StartSiloAsync));
        await _client.StartAsync();
    }

    private async Task EndSilosAsync()
    {
        if (Silos.Length > 0)
            await _client.StopAsync();
        _client.Dispose();
        await Task.WhenAll(Silos.Select(silo => silo.DisposeAsync().AsTask()));
        Silos = [];
    }

    private Task<SiloProcess> StartSiloAsync(int index) => SiloProcess.StartAsync(
        ZooKeeper.ConnectString, _name,
        ReadModels.Replace($"Port={Postgres.Port}", $"Port={_links[index].Postgres.Port}", StringComparison.Ordinal), "", $"{_rule}",
        string.Join(',', Bookies.Zip(_links[index].Bookies, (bookie, link) => $"{bookie.Port}={link.Port}")),
        _answersQueries ? QueryConsole.Mode : "");

    /// <summary>A client of silos.</summary>
    /// <param name="zooKeeper">Where they are.</param>
    /// <param name="postgres">Where their read models are; null if they have none.</param>
    /// <param name="cluster">The id of their cluster.</param>
    public static IHost Connect(string zooKeeper, string? postgres = null, string cluster = "purses")
    {
        var builder = Host.CreateApplicationBuilder();
        AddClient(builder, zooKeeper, postgres, cluster);
        return builder.Build();
    }

    /// <summary>Makes an application a client of silos.</summary>
    public static void AddClient(IHostApplicationBuilder builder, string zooKeeper, string? postgres = null, string cluster = "purses")
    {
        builder.Logging.ClearProviders();
        builder.UseOrleansClient(client => client
            .UseDaybookClustering(zooKeeper)
            .Configure<ClusterOptions>(options => options.ClusterId = options.ServiceId = cluster));
        builder.AddDaybookClient(book =>
        {
            book.AddHandlersFrom<Purse>().Configure(options => options.RequestTimeout = TimeSpan.FromSeconds(30));
            if (postgres is not null)
                book.UsePurseTotals(postgres).AddProjection<EventCounts, EventCount>();
        });
    }
}

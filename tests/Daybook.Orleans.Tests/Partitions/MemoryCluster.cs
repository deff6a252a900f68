using System.Net;
using Daybook.Core.Log;
using Daybook.Hosting;
using Daybook.Memory;
using Daybook.Orleans.Silo;
using Daybook.Servers.Network;
using Daybook.Servers.Processes;
using Daybook.Testing.Faults;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans.Configuration;

namespace Daybook.Orleans.Tests.Partitions;

/// <summary>Silos in this process that share a book in memory, for tests that kill none.</summary>
/// <param name="configure">Adds to the book of each silo and client.</param>
internal sealed class MemoryCluster(Action<DaybookBuilder>? configure = null) : IAsyncDisposable
{
    private readonly FreePorts _ports = new();
    private readonly List<IHost> _silos = [];
    private readonly List<IHost> _clients = [];
    private readonly List<int> _gateways = [];
    private readonly ClusterLog _log = new();
    private int _primary;

    /// <summary>What the silos share.</summary>
    public FaultyLedgerStore Ledgers { get; init; } = new(new MemoryLedgerStore());

    /// <inheritdoc cref="Ledgers"/>
    public MemoryCoordinator Coordinator { get; init; } = new();

    /// <summary>What partitions on different silos send each other.</summary>
    public SiloMessages Messages { get; } = new();

    /// <summary>Set it to a list, and clients reach each silo's gateway through a proxy that is added there.</summary>
    public List<FaultProxy>? GatewayProxies { get; init; }

    /// <summary>Set it to <see cref="OrleansPorts.Silo"/> for members that lack the book or its store.</summary>
    public OrleansPorts Trusted { get; init; }

    public string Environment { get; init; } = Environments.Production;

    /// <summary>Adds to the services of each silo.</summary>
    public Action<IServiceCollection>? Services { get; init; }

    /// <summary>The book of each silo.</summary>
    public IReadOnlyList<IHost> Silos => _silos;

    public static async Task<MemoryCluster> StartAsync(int silos, Action<DaybookBuilder>? configure = null)
    {
        var cluster = new MemoryCluster(configure);
        for (var i = 0; i < silos; i++)
            await cluster.AddAsync();
        return cluster;
    }

    /// <summary>Starts a silo.</summary>
    /// <param name="differently">Makes its book another one.</param>
    public Task<IHost> AddAsync(Action<DaybookBuilder>? differently = null) => AddSiloAsync(builder => builder.AddDaybook(book =>
    {
        Messages.Join(UseStores(Configure(book)).OnSilos().TrustNetwork(Trusted));
        differently?.Invoke(book);
    }));

    /// <summary>Starts a silo that references the package, but has no book.</summary>
    /// <param name="services">Adds to its services.</param>
    public Task<IHost> AddPlainAsync(Action<IServiceCollection>? services = null) =>
        AddSiloAsync(builder => services?.Invoke(builder.Services));

    /// <summary>Starts a silo that is a client of the book.</summary>
    public Task<IHost> AddClientSiloAsync() => AddSiloAsync(builder => builder.AddDaybookClient(book => Configure(book)));

    private async Task<IHost> AddSiloAsync(Action<IHostApplicationBuilder> add)
    {
        var (silo, gateway) = (_ports.Take(), _ports.Take());
        _primary = _primary == 0 ? silo : _primary;
        GatewayProxies?.Add(FaultProxy.Start(gateway));
        var advertised = GatewayProxies?[^1].Port ?? gateway;
        _gateways.Add(advertised);
        var builder = Host.CreateApplicationBuilder(new HostApplicationBuilderSettings { EnvironmentName = Environment });
        _log.Capture(builder.Logging, $"silo {_gateways.Count - 1} (port {silo})");
        builder.UseOrleans(options => options
            .UseLocalhostClustering(silo, advertised, new IPEndPoint(IPAddress.Loopback, _primary))
            .Configure<EndpointOptions>(endpoints => endpoints.GatewayListeningEndpoint = new IPEndPoint(IPAddress.Loopback, gateway))
            .Configure<SiloMessagingOptions>(messaging => messaging.ResponseTimeout = TimeSpan.FromSeconds(5)));
        Services?.Invoke(builder.Services);
        add(builder);
        var host = builder.Build();
        try
        {
            await host.StartAsync();
        }
        catch
        {
            host.Dispose();
            throw;
        }
        _silos.Add(host);
        return host;
    }

    /// <summary>A process that owns nothing.</summary>
    /// <param name="through">The only silo whose gateway it may use; null for all.</param>
    public async Task<IHost> ConnectAsync(int? through = null)
    {
        var builder = Host.CreateApplicationBuilder();
        AddClient(builder);
        if (through is { } silo)
            builder.Services.PostConfigure<StaticGatewayListProviderOptions>(options => options.Gateways = [options.Gateways[silo]]);
        var host = builder.Build();
        await host.StartAsync();
        _clients.Add(host);
        return host;
    }

    /// <summary>Makes an application a client of the cluster.</summary>
    public void AddClient(IHostApplicationBuilder builder)
    {
        _log.Capture(builder.Logging, "client");
        builder.UseOrleansClient(
            client => client.UseStaticClustering([.. _gateways.Select(port => new IPEndPoint(IPAddress.Loopback, port))]));
        builder.AddDaybookClient(book => Configure(book));
    }

    /// <summary>Stops a silo in order. The first has to stay: it holds Orleans' own list of members.</summary>
    public async Task RemoveAsync(IHost silo)
    {
        _silos.Remove(silo);
        await silo.StopAsync();
        silo.Dispose();
    }

    /// <summary>Stops a silo in order, and starts another in its place.</summary>
    public async Task ReplaceAsync(IHost silo)
    {
        await RemoveAsync(silo);
        await AddAsync();
    }

    public static IDaybook BookOf(IHost silo) => silo.Services.GetRequiredService<IDaybook>();

    /// <summary>What a silo has to say of each partition.</summary>
    public static IReadOnlyList<PartitionStatus> StatusOf(IHost silo) => silo.Services.GetRequiredService<IBookStatus>().Partitions;

    /// <summary>How many partitions a silo owns.</summary>
    public static int OwnedBy(IHost silo) => StatusOf(silo).Count(partition => partition.IsOwned);

    /// <summary>Which partition a stream is in.</summary>
    public static PartitionMap Map { get; } = new(8);

    /// <summary>The partition of a purse.</summary>
    public static PartitionId PartitionOf(string purse) => Map.Of(StreamId.For("purse", purse));

    /// <summary>Purses whose partitions a silo owns.</summary>
    public static IEnumerable<string> PursesOf(IHost silo) =>
        Enumerable.Range(0, 1000).Select(number => $"p{number}").Where(purse => StatusOf(silo)[PartitionOf(purse).Value].IsOwned);

    public async ValueTask DisposeAsync()
    {
        ClusterTest.Output?.WriteLine(_log.Tail);
        foreach (var silo in _clients.Concat(_silos.AsEnumerable().Reverse()))
        {
            await silo.StopAsync();
            silo.Dispose();
        }
        foreach (var proxy in GatewayProxies ?? [])
            await proxy.DisposeAsync();
        _ports.Dispose();
    }

    /// <summary>Opens the book in this process, beside the silos.</summary>
    public ValueTask<Book> OpenOutsideAsync() => UseStores(Configure(new DaybookBuilder())).OpenAsync();

    private DaybookBuilder UseStores(DaybookBuilder book) => book.UseLedgers(_ => new(Ledgers)).UseCoordinator(_ => new(Coordinator));

    private DaybookBuilder Configure(DaybookBuilder book)
    {
        book.Configure(options => options.HandlerTimeout = Wait.Limit);
        configure?.Invoke(book);
        return book.AddHandlers(typeof(PurseHandlers));
    }
}

using Daybook.Orleans.Silo;
using Daybook.Servers.BookKeeper;
using Daybook.Servers.Network;
using Daybook.Servers.Processes;
using Daybook.Servers.ZooKeeper;
using Microsoft.Extensions.Hosting;

namespace Daybook.Orleans.Tests.Silos;

/// <summary>A ZooKeeper server and two bookies as processes, for silos that a test starts where and how it wants. There are no read
/// models.</summary>
internal sealed class SmallCluster : IAsyncDisposable
{
    private static readonly TimeSpan s_patience = TimeSpan.FromMinutes(2);
    private readonly FreePorts _ports = new();
    private readonly List<IAsyncDisposable> _processes = [];
    private readonly Dictionary<ServerProcess, SessionExpiry> _sessions = [];
    private string _zooKeeper = "";

    /// <summary>Null when silos use another address than loopback: their sessions then expire in real time.</summary>
    private ZooKeeperServer? _withoutExpiry;

    /// <param name="host">The address of this machine that the silos use.</param>
    public static async Task<SmallCluster> StartAsync(string host = "127.0.0.1")
    {
        var cluster = new SmallCluster();
        var isLocal = host == "127.0.0.1";
        var server = await ZooKeeperServer.StartAsync(isLocal ? ZooKeeperServerOptions.WithoutExpiry
            : new() { Settings = new Dictionary<string, string> { ["clientPortAddress"] = "0.0.0.0" } });
        cluster._withoutExpiry = isLocal ? server : null;
        cluster._processes.Add(server);
        cluster._zooKeeper = $"{host}:{server.Port}";
        for (var i = 0; i < 2; i++)
            cluster._processes.Add(await BookieProcess.StartAsync(cluster._zooKeeper, "--host", host, "--trusted-network"));
        return cluster;
    }

    /// <summary>Starts a silo and waits until it owns partitions.</summary>
    /// <param name="host">The address of the silo.</param>
    /// <param name="start">Starts a program with arguments; null to start it here as it is.</param>
    /// <param name="plugins">Its folder of plugins; null for none.</param>
    public async Task<ServerProcess> AddAsync(
        string host = "127.0.0.1", Func<string, IReadOnlyList<string>, ServerProcess>? start = null, string? plugins = null)
    {
        var silo = Start(host, start, plugins);
        await OwnsPartitionsAsync(silo, true);
        return silo;
    }

    /// <summary>Starts a silo, as <see cref="AddAsync"/> does, and returns immediately.</summary>
    public ServerProcess Start(
        string host = "127.0.0.1", Func<string, IReadOnlyList<string>, ServerProcess>? start = null, string? plugins = null)
    {
        start ??= (program, args) => ServerProcess.Start(program, args);
        string[] places = [$"{host}:{_ports.Take()}", $"{host}:{_ports.Take()}"];
        var path = Path.Combine(AppContext.BaseDirectory, "Daybook.Orleans.Silo.dll");
        var network = _withoutExpiry is null ? null : FaultProxy.Start(_withoutExpiry.Port);
        var sessions = network is null ? null : new SessionExpiry(_withoutExpiry!, network);
        var silo = start("dotnet",
            [path, network?.Address ?? _zooKeeper, "purses", .. places, .. places, "", .. plugins is null ? (string[])[] : [plugins]]);
        if (network is not null)
        {
            _processes.Add(network);
            _sessions[silo] = sessions!;
        }
        _processes.Add(silo);
        return silo;
    }

    /// <summary>Kills a silo on the loopback address, and ends its sessions.</summary>
    public async Task KillAsync(ServerProcess silo)
    {
        await silo.KillAsync();
        await _sessions[silo].ExpireAllAsync();
    }

    /// <summary>Waits until a silo says that it owns partitions, or none any more.</summary>
    public static async Task OwnsPartitionsAsync(ServerProcess silo, bool any)
    {
        const string Owns = "owns ";
        using var limit = new CancellationTokenSource(s_patience);
        while (await silo.ReadLineAsync(Owns, limit.Token) != Owns != any)
        {
            // The next line may say so.
        }
    }

    /// <summary>Waits until a silo reports that it owns every partition.</summary>
    public static async Task OwnsAllAsync(ServerProcess silo)
    {
        using var limit = new CancellationTokenSource(s_patience);
        await silo.ReadLineAsync($"owns {string.Join(' ', Enumerable.Range(0, PurseBook.Partitions))}", limit.Token);
    }

    /// <summary>Makes an application a client of the silos.</summary>
    public void AddClient(IHostApplicationBuilder builder) => SiloCluster.AddClient(builder, _zooKeeper);

    /// <summary>A client of the silos.</summary>
    public async Task<IHost> ConnectAsync()
    {
        var client = SiloCluster.Connect(_zooKeeper);
        await client.StartAsync();
        return client;
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var process in _processes.AsEnumerable().Reverse())
            await process.DisposeAsync();
        _ports.Dispose();
    }
}

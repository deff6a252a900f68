using System.Globalization;
using System.Net;
using Daybook;
using Daybook.Hosting;
using Daybook.Orleans;
using Daybook.Orleans.Silo;
using Daybook.Plugins;
using Daybook.ZooKeeper;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Orleans.Configuration;

if (args is ["replica", var postgres, var kind])
{
    await Replica.RunAsync(postgres, kind);
    return;
}

if (args is [OutboxReplica.Mode, var visits])
{
    await OutboxReplica.RunAsync(visits);
    return;
}

if (args is [DefaultNode.Mode, var deployment, var ensemble, var readModels, var self])
{
    await DefaultNode.RunAsync(deployment, ensemble, readModels, IPEndPoint.Parse(self));
    return;
}

// A silo for tests to stop and kill. Its arguments: ZooKeeper, the cluster, the ports where silos and clients reach it, and those where it
// listens. Before a port there may be an address: "10.0.0.1:11111". If the silo is to own partitions of a book, a PostgreSQL follows, or ""
// for a book without read models, then its folder of plugins (see PluginConsole) or "", its placement rule, a BookieDetour, and
// "queries" for a QueryConsole.
// It prints "port status" of every silo whenever the members change, and "owns 1 2 5" whenever its partitions do. Orleans' own ways to
// notice a change would take more than an hour: probes, gossip and reading the table at intervals.
if (args is [StormReplica.Mode, var database, var spreads, var rule, var port, var advertised, var listening])
{
    await StormReplica.RunAsync(database, bool.Parse(spreads), PlacementRule.Parse(rule), port, (Place(advertised), Place(listening)));
    return;
}
var (zooKeeper, cluster) = (args[0], args[1]);
var builder = Host.CreateApplicationBuilder();
builder.Logging.SetMinimumLevel(LogLevel.Warning);
builder.UseOrleans(silo => silo
    .UseDaybookClustering(new ZooKeeperOptions(zooKeeper) { SessionTimeout = TimeSpan.FromSeconds(4) })
    .Configure<ClusterOptions>(options => options.ClusterId = options.ServiceId = cluster)
    .Configure<EndpointOptions>(options =>
    {
        (options.AdvertisedIPAddress, options.SiloPort, options.GatewayPort) = (
            Place(args[2]).Address, Place(args[2]).Port, Place(args[3]).Port);
        (options.SiloListeningEndpoint, options.GatewayListeningEndpoint) = (Place(args[4]), Place(args[5]));
    })
    .Configure<ClusterMembershipOptions>(options =>
    {
        options.NumMissedProbesLimit = 1000;
        options.TableRefreshTimeout = TimeSpan.FromHours(1);
        options.UseLivenessGossip = false;
    }));
if (args.Length > 6)
    builder.AddDaybook(book =>
    {
        book.UsePurses(zooKeeper, cluster).OnSilos().TrustNetwork(OrleansPorts.Gateway); // it may listen in a network namespace
        if (args[6] is not "")
            book.UsePurseConsumers(args[6]);
        if (args.Length > 7 && args[7] is not "")
            book.AddPlugins(args[7]);
        if (args.Length > 8)
            book.UsePlacement(PlacementRule.Parse(args[8]));
        if (args.Length > 9)
            book.DetourBookies(zooKeeper, cluster, args[9]);
        if (args is [.., QueryConsole.Mode])
            book.AddProjection<PurseCounts, PurseCount>();
        if (Environment.GetEnvironmentVariable(HaltingCoordinator.Setting) is not null)
            book.HaltMoves(zooKeeper, cluster);
    });
using var host = builder.Build();
await host.StartAsync();
_ = PrintMembersAsync(host.Services.GetRequiredService<IClusterMembershipService>());
if (host.Services.GetService<IBookStatus>() is { } status)
    _ = PrintPartitionsAsync(status);
if (host.Services.GetService<IPlugins>() is { } plugins)
    _ = PluginConsole.RunAsync(host.Services.GetRequiredService<IDaybook>(), plugins);
if (args is [.., QueryConsole.Mode])
    _ = QueryConsole.RunAsync(host.Services);
await host.WaitForShutdownAsync();

static IPEndPoint Place(string text) =>
    text.Contains(':') ? IPEndPoint.Parse(text) : new IPEndPoint(IPAddress.Loopback, int.Parse(text, CultureInfo.InvariantCulture));

static async Task PrintMembersAsync(IClusterMembershipService members)
{
    await foreach (var snapshot in members.MembershipUpdates)
    {
        foreach (var member in snapshot.Members.Values)
            Console.WriteLine($"{member.SiloAddress.Endpoint.Port} {member.Status}");
    }
}

static async Task PrintPartitionsAsync(IBookStatus status)
{
    for (var last = ""; ; await Task.Delay(20))
    {
        var owned = $"owns {string.Join(' ', status.Partitions.Where(partition => partition.IsOwned).Select(partition => partition.Partition))}";
        if (owned == last)
            continue;
        Console.WriteLine(owned);
        last = owned;
    }
}

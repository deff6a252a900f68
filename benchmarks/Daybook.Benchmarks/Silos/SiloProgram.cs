using System.Globalization;
using System.Net;
using Daybook.Benchmarks.Scenarios;
using Daybook.BookKeeper;
using Daybook.BookKeeper.Store;
using Daybook.Hosting;
using Daybook.Orleans;
using Daybook.Servers.Processes;
using Daybook.ZooKeeper;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Orleans.Configuration;

namespace Daybook.Benchmarks.Silos;

/// <summary>A silo in a process of its own: this program, started again. It prints <c>owns 1 2 5</c> whenever its partitions
/// change.</summary>
internal static class SiloProgram
{
    public const string Verb = "silo";

    /// <summary>How long a killed silo keeps its leases.</summary>
    public static readonly TimeSpan SessionTimeout = TimeSpan.FromSeconds(10);

    /// <summary>Starts a silo with the settings of the runtime that docs/deploy/orleans.md recommends.</summary>
    public static ServerProcess Start(string zooKeeper, int port, int gateway, BenchmarkArguments arguments) => ServerProcess.Start(
        "env", ["DOTNET_TieredPGO=0", "DOTNET_GCgen0size=4000000", "dotnet", "exec",
            Path.Combine(AppContext.BaseDirectory, "Daybook.Benchmarks.dll"), Verb, zooKeeper, $"{port}", $"{gateway}",
            $"{arguments.Partitions}", $"{arguments.Groups}", $"{arguments.IdScope}"]);

    /// <summary>The partitions that a silo owned when it wrote of them last.</summary>
    public static int[] PartitionsOf(ServerProcess silo)
    {
        var last = silo.OutputTail.Split('\n').LastOrDefault(line => line.StartsWith("owns ", StringComparison.Ordinal));
        return [.. (last ?? "").Split(' ', StringSplitOptions.RemoveEmptyEntries).Skip(1).Select(Number)];
    }

    public static async Task<int> RunAsync(string[] args)
    {
        ActivityLog.Start();
        var (port, gateway, partitions, groups) = (Number(args[1]), Number(args[2]), Number(args[3]), Number(args[4]));
        var zooKeeper = new ZooKeeperOptions(args[0]) { SessionTimeout = SessionTimeout };
        var builder = Host.CreateApplicationBuilder();
        builder.Logging.SetMinimumLevel(LogLevel.Warning);
        builder.UseOrleans(silo =>
            silo.UseDaybookClustering(zooKeeper).Configure<ClusterOptions>(Name).Configure<EndpointOptions>(options =>
            (options.AdvertisedIPAddress, options.SiloPort, options.GatewayPort) = (IPAddress.Loopback, port, gateway)));
        builder.AddDaybook(book => book.UseBookKeeper(new BookKeeperOptions(zooKeeper), new BookKeeperStoreOptions())
            .UseAccounts().UseGroups(groups).Configure(options => options.Partitions = partitions)
            .Configure(options => options.CommandIdScope = Enum.Parse<CommandIdScope>(args[5])).OnSilos());
        using var host = builder.Build();
        await host.StartAsync();
        _ = PrintPartitionsAsync(host.Services.GetRequiredService<IBookStatus>());
        await host.WaitForShutdownAsync();
        return 0;
    }

    public static void Name(ClusterOptions options) => options.ClusterId = options.ServiceId = "benchmark";

    private static int Number(string text) => int.Parse(text, CultureInfo.InvariantCulture);

    private static async Task PrintPartitionsAsync(IBookStatus status)
    {
        for (var last = ""; ; await Task.Delay(20))
        {
            var owned = $"owns {string.Join(' ', status.Partitions.Where(partition => partition.IsOwned).Select(partition => partition.Partition.Value))}";
            if (owned != last)
                Console.WriteLine(last = owned);
        }
    }
}

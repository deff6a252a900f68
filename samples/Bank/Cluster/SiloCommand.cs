using System.Net;
using Orleans.Configuration;

namespace Bank.Cluster;

/// <summary><c>bank silo</c>: a silo on this machine that owns some partitions of the bank's book.</summary>
internal static class SiloCommand
{
    private static readonly TimeSpan s_interval = TimeSpan.FromMilliseconds(100);

    /// <summary>Runs a silo until it is stopped. Writes what it owns whenever that changes; see <see cref="OwnedPartitions"/>.</summary>
    public static async Task<int> RunAsync(ClusterStore store, TextWriter output)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Logging.SetMinimumLevel(LogLevel.Warning).AddSimpleConsole(console => console.SingleLine = true);
        if (store.ZooKeeper is { } zooKeeper)
            AddOnBookKeeper(builder, zooKeeper, store.Postgres);
        else
            builder.AddDaybook(book => OnPostgres(book, store.Postgres!));
        using var host = builder.Build();
        await host.StartAsync();
        var stopping = host.Services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping;
        await ReportAsync(host.Services.GetRequiredService<IBookStatus>(), output,
            stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await host.WaitForShutdownAsync();
        return 0;
    }

    /// <summary>Names the cluster; silos and clients of the same name belong together.</summary>
    public static void Name(ClusterOptions options) => options.ClusterId = options.ServiceId = "bank";

    /// <summary>Makes the host of a book a silo that needs only PostgreSQL, where the silos also find each other.</summary>
    public static DaybookBuilder OnPostgres(DaybookBuilder book, string postgres) => book
        .UsePostgres(postgres, options => options with { Schema = BankHost.Schema })
        .AddBankHandlers().AddClusterProjections()
        .OnReplicas(replicas => (replicas.SpreadPartitions, replicas.Address) = (true, IPAddress.Loopback));

    private static void AddOnBookKeeper(HostApplicationBuilder builder, string zooKeeper, string? postgres)
    {
        builder.UseOrleans(silo => silo
            .UseDaybookClustering(zooKeeper)
            .Configure<ClusterOptions>(Name)
            .Configure<EndpointOptions>(options =>
                (options.AdvertisedIPAddress, options.SiloPort, options.GatewayPort) = (IPAddress.Loopback, FreePort.Find(),
                    FreePort.Find())));
        builder.AddDaybook(book => book.UseBookKeeper(zooKeeper).AddBankHandlers().AddReadModels(postgres).OnSilos());
    }

    private static async Task ReportAsync(IBookStatus book, TextWriter output, CancellationToken stopping)
    {
        for (var last = ""; ; await Task.Delay(s_interval, stopping))
        {
            var owned = OwnedPartitions.Write(book);
            if (owned == last)
                continue;
            await output.WriteLineAsync(owned);
            last = owned;
        }
    }
}

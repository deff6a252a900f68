using Bank.Http;
using Bank.Import;
using Bank.ReadModels;
using Orleans.Configuration;

namespace Bank.Cluster;

/// <summary>The part of <c>bank cluster</c> that sends the commands and serves the dashboard. On BookKeeper it is a client that owns
/// nothing. A cluster on PostgreSQL has no clients, so there it is one more silo.</summary>
internal static class ClusterClient
{
    /// <summary>Longer than the silos need to take over from one that was killed, so that no command fails by it.</summary>
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(30);

    public static WebApplication Build(ClusterStore store)
    {
        var builder = WebApplication.CreateSlimBuilder(new WebApplicationOptions { ContentRootPath = AppContext.BaseDirectory });
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        if (store.ZooKeeper is { } zooKeeper)
            AddClient(builder, zooKeeper, store.Postgres);
        else
            builder.AddDaybook(book => SiloCommand.OnPostgres(book, store.Postgres!).Configure(WaitForTakeovers));
        builder.Services.AddSingleton<Delivery>().AddSingleton<Importer>().AddSingleton<Throughput>().AddSingleton<ClusterWork>()
            .AddSingleton(services => new ReadModelLine(
                services.GetService<IReadModel<Total>>(), services.GetService<IReadModel<Balance>>()));
        var client = builder.Build();
        client.MapDaybookDashboard(configure: options => options.AllowLocalRequests = true);
        if (store.Postgres is not null)
            client.MapGet("/trial-balance", TrialBalance.ReadAsync);
        return client;
    }

    private static void AddClient(WebApplicationBuilder builder, string zooKeeper, string? postgres)
    {
        builder.UseOrleansClient(client => client.UseDaybookClustering(zooKeeper).Configure<ClusterOptions>(SiloCommand.Name));
        builder.AddDaybookClient(book => book.AddBankHandlers().AddReadModels(postgres).Configure(WaitForTakeovers));
    }

    private static void WaitForTakeovers(DaybookOptions options) => options.RequestTimeout = s_patience;
}

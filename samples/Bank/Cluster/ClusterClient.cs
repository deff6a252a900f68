using Bank.Http;
using Bank.Import;
using Bank.ReadModels;
using Daybook.Dashboard;
using Daybook.Orleans;
using Daybook.Projections;
using Orleans.Configuration;

namespace Bank.Cluster;

/// <summary>A client of the silos, which owns nothing of the book: the same import as that of a bank with its own book,
/// and a dashboard of all silos.</summary>
internal static class ClusterClient
{
    /// <summary>Longer than the silos need to take over from one that was killed, so that no command fails by it.</summary>
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(30);

    public static WebApplication Build(string zooKeeper, string? postgres)
    {
        var builder = WebApplication.CreateSlimBuilder(new WebApplicationOptions { ContentRootPath = AppContext.BaseDirectory });
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.UseOrleansClient(client => client.UseDaybookClustering(zooKeeper).Configure<ClusterOptions>(SiloCommand.Name));
        builder.AddDaybookClient(book => book
            .AddBankHandlers().AddReadModels(postgres).Configure(options => options.RequestTimeout = s_patience));
        builder.Services.AddSingleton<Delivery>().AddSingleton<Importer>().AddSingleton<Throughput>().AddSingleton<ClusterWork>()
            .AddSingleton(services => new ReadModelLine(services.GetService<IReadModel<Total>>()));
        var client = builder.Build();
        client.MapDaybookDashboard(configure: options => options.AllowLocalRequests = true);
        return client;
    }
}

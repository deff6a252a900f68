using System.Net;
using Daybook;
using Daybook.BookKeeper;
using Daybook.Orleans;
using Daybook.Postgres;

namespace Acme.Stock;

/// <summary>What the upgrade tests add to the template. It must compile with the previous release too.</summary>
public static class Additions
{
    /// <summary>Takes the place of the template's <c>UsePostgres</c> and <c>OnReplicas</c>.</summary>
    public static DaybookBuilder AsConfigured(this DaybookBuilder book, IConfiguration configuration) => configuration["Mode"] switch
    {
        null => book.UseBookKeeper(configuration["ZooKeeper"]!)
            .UsePostgresProjections(configuration.GetConnectionString("Daybook")!).OnSilos(),
        "standbys" => book.UsePostgres(configuration, "Daybook"),
        var mode => book.UsePostgres(configuration, "Daybook").OnReplicas(options => options.SpreadPartitions = mode == "spread"),
    };

    /// <summary>Makes the process a silo, if it is given a ZooKeeper.</summary>
    public static WebApplicationBuilder WithSilo(this WebApplicationBuilder builder)
    {
        if (builder.Configuration["ZooKeeper"] is { } zooKeeper)
        {
            builder.UseOrleans(silo => silo.UseDaybookClustering(zooKeeper)
                .ConfigureEndpoints(IPAddress.Loopback, builder.Configuration.GetValue<int>("Daybook:Replicas:Port"), gatewayPort: 0));
        }
        return builder;
    }

    public static DaybookBuilder AddWorkloads(this DaybookBuilder book, IConfiguration configuration) =>
        (configuration["Chain"] == "2" ? book.AddProjection<NextChains, Chain>() : book.AddProjection<Chains, Chain>())
            .AddTimers().AddReaction<Receipts>();

    public static void MapWorkloads(this WebApplication app)
    {
        app.MapGet("/process", (IBookStatus status) => new
        {
            Release = typeof(Book).Assembly.GetName().Version!.ToString(3),
            Owns = status.Partitions.Count > 0 && status.Partitions.All(partition => partition.IsOwned),
            Waits = status.Partitions.Any(partition => partition.OwnedBy is not null),
        });
        app.MapGet("/totals/{item}", async (string item, IDaybook book) =>
            await book.ReadAsync<Item>(item) is var read ? new { Sum = read.State?.Count ?? 0, Events = read.Version.Value } : null);
        app.MapGet("/chain", Chain.CompareAsync);
    }
}

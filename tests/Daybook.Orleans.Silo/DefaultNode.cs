using System.Net;
using Daybook.BookKeeper;
using Daybook.Hosting;
using Daybook.Postgres;
using Daybook.Projections;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Daybook.Orleans.Silo;

/// <summary>A node whose timeouts are all the defaults. It reads one order per line, and prints the order and its result.</summary>
public static class DefaultNode
{
    public const string Mode = "default";

    /// <summary>These purses cover all partitions.</summary>
    private static readonly string[] s_purses = [.. Enumerable.Range(0, 50).Select(purse => $"p{purse}")];

    /// <param name="kind"><c>silos</c> or <c>standbys</c> on BookKeeper; <c>spread</c> or forwarding <c>replicas</c> on PostgreSQL.</param>
    /// <param name="zooKeeper">Where the bookies are registered.</param>
    /// <param name="postgres">Has the read models, and the book of replicas.</param>
    /// <param name="self">Where it listens.</param>
    public static async Task RunAsync(string kind, string zooKeeper, string postgres, IPEndPoint self)
    {
        var builder = Host.CreateApplicationBuilder();
        builder.Logging.AddSimpleConsole(console => (console.SingleLine, console.TimestampFormat) = (true, "HH:mm:ss "))
            .SetMinimumLevel(LogLevel.Critical).AddFilter("Daybook", LogLevel.Information);
        if (kind == "silos")
            builder.UseOrleans(silo => silo.UseDaybookClustering(zooKeeper).ConfigureEndpoints(self.Address, self.Port, gatewayPort: 0));
        builder.AddDaybook(book => (kind switch
        {
            "silos" => book.UseBookKeeper(zooKeeper).UsePostgresProjections(postgres).OnSilos(),
            "standbys" => book.UseBookKeeper(zooKeeper).UsePostgresProjections(postgres),
            _ => book.UsePostgres(postgres, options => options with { RequiresFsync = false }).OnReplicas(
                options => (options.SpreadPartitions, options.Address, options.Port) = (kind == "spread", self.Address, self.Port)),
        }).AddHandlers(typeof(PurseHandlers)).AddProjection<PurseTotals, PurseTotal>());
        using var host = builder.Build();
        _ = Task.Run(() => ObeyAsync(host.Services)); // a replica without its store does not finish starting
        await host.RunAsync();
    }

    private static async Task ObeyAsync(IServiceProvider services)
    {
        while (Console.ReadLine() is { } order)
        {
            try
            {
                Console.WriteLine($"{order}: {await CarryOutAsync(order, services)}");
            }
            catch (DaybookException e)
            {
                Console.WriteLine($"{order}: {e.Message}");
            }
        }
    }

    /// <summary>Any other order is the tag of health checks. The results of those and of <c>fill</c> are empty unless they fail.</summary>
    private static async Task<string> CarryOutAsync(string order, IServiceProvider services) => order switch
    {
        "owned" => $"{services.GetRequiredService<IBookStatus>().Partitions.Count(partition => partition.IsOwned)}",
        "fill" => $"{Array.Find(await FillAsync(services.GetRequiredService<IDaybook>()), outcome => outcome is not Outcome.Accepted)}",
        "query" => $"{(await services.GetRequiredService<IReadModel<PurseTotal>>().ChangesAsync(s_purses, total => total.Changes)).Min()}",
        _ => string.Concat((await services.GetRequiredService<HealthCheckService>().CheckHealthAsync(check => check.Tags.Contains(order)))
            .Entries.Values.Where(entry => entry.Status == HealthStatus.Unhealthy)
            .Select(entry => $"{entry.Description} {string.Join(' ', entry.Data)}")),
    };

    private static Task<Outcome[]> FillAsync(IDaybook book) =>
        Task.WhenAll(s_purses.Select(purse => book.SendAsync(new Fill(purse, 1), new(Guid.NewGuid())).AsTask()));
}

using Daybook.Orleans.Silo;
using Daybook.Orleans.Tests.Partitions;
using Daybook.Postgres;
using Daybook.Servers.Debian;
using Daybook.Servers.Postgres;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Xunit.Abstractions;

namespace Daybook.Orleans.Tests.Postgres;

/// <summary>The events of its partitions would be missing from the read models of the other silos.</summary>
public sealed class OtherReadModelsTests(ITestOutputHelper output) : ClusterTest(output)
{
    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task O9_silo_with_another_schema_gets_no_partition_and_names_both()
    {
        await using var server = await PostgresServer.StartAsync();
        await using var cluster = new MemoryCluster();
        var first = await cluster.AddAsync(book => book.UsePurseTotals(server.ConnectionString));
        await Wait.UntilAsync(() => MemoryCluster.OwnedBy(first) == 8, "the first silo has all partitions");

        var mistyped = await cluster.AddAsync(book => book
            .UsePostgresProjections(server.ConnectionString, o => o with { Schema = "daybk" }).AddProjection<PurseTotals, PurseTotal>());
        var third = await cluster.AddAsync(book => book.UsePurseTotals(server.ConnectionString));

        await Wait.UntilAsync(() => MemoryCluster.OwnedBy(first) == 4 && MemoryCluster.OwnedBy(third) == 4, "the others share the book");
        var health = mistyped.Services.GetRequiredService<HealthCheckService>();
        await Wait.UntilAsync(
            async () => (await health.CheckHealthAsync(check => check.Tags.Contains("progress"))).Entries.Values.Any(entry =>
                $"{entry.Data.GetValueOrDefault("node")}".Contains("postgres.daybk instead of postgres.daybook", StringComparison.Ordinal)),
            "the progress check names both schemas");
    }

    [SkippableFact(typeof(MissingToolException)), Integration]
    public async Task O9_silo_with_the_same_names_on_another_server_gets_no_partition()
    {
        await using var server = await PostgresServer.StartAsync();
        await using var other = await PostgresServer.StartAsync();
        await using var cluster = new MemoryCluster();
        var first = await cluster.AddAsync(book => book.UsePurseTotals(server.ConnectionString));
        await Wait.UntilAsync(() => MemoryCluster.OwnedBy(first) == 8, "the first silo has all partitions");

        var astray = await cluster.AddAsync(book => book.UsePurseTotals(other.ConnectionString));
        var third = await cluster.AddAsync(book => book.UsePurseTotals(server.ConnectionString));

        await Wait.UntilAsync(() => MemoryCluster.OwnedBy(first) == 4 && MemoryCluster.OwnedBy(third) == 4, "the others share the book");
        var health = astray.Services.GetRequiredService<HealthCheckService>();
        await Wait.UntilAsync(
            async () => (await health.CheckHealthAsync(check => check.Tags.Contains("progress"))).Entries.Values.Any(entry =>
                $"{entry.Data.GetValueOrDefault("node")}".Contains("the same database server", StringComparison.Ordinal)),
            "the progress check names the remedy");
    }
}

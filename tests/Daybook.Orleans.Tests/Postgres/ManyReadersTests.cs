using Daybook.Orleans.Silo;
using Daybook.Orleans.Tests.Partitions;
using Daybook.Postgres;
using Daybook.Postgres.Subjects;
using Daybook.Projections;
using Daybook.Servers.Debian;
using Daybook.Servers.Postgres;
using Microsoft.Extensions.DependencyInjection;
using Xunit.Abstractions;

namespace Daybook.Orleans.Tests.Postgres;

/// <summary>Read models and keys are configured as in the silo template, on a server with its default of 100 connections.</summary>
public sealed class ManyReadersTests(ITestOutputHelper output) : ClusterTest(output)
{
    [SkippableFact(typeof(MissingToolException)), Integration]
    public async Task Three_silos_serve_500_readers_and_leave_room_for_a_fourth()
    {
        await using var server = await PostgresServer.StartAsync();
        await using var cluster = await MemoryCluster.StartAsync(3, book => book.UsePostgresProjections(server.ConnectionString)
            .UseSubjectKeys(new PostgresSubjectKeyStore(server.ConnectionString)).AddProjection<PurseTotals, PurseTotal>());
        var models = cluster.Silos.Select(silo => silo.Services.GetRequiredService<IReadModel<PurseTotal>>()).ToList();
        await Wait.UntilAsync(() => cluster.Silos.All(silo => MemoryCluster.OwnedBy(silo) >= 2), "the silos share the book");
        Assert.IsType<Outcome.Accepted>(
            await MemoryCluster.BookOf(cluster.Silos[0]).SendAsync(new Fill("p", 5), new CommandId(Guid.NewGuid())));
        foreach (var model in models)
            await Wait.UntilAsync(async () => await model.GetAsync("p") is not null, "the read model has the purse");

        await Task.WhenAll(Enumerable.Range(0, 500).Select(reader => Task.Run(async () =>
        {
            for (var read = 0; read < 10; read++)
                Assert.Equal(5, (await models[reader % 3].GetAsync("p"))?.Coins);
        })));

        Assert.Equal("100|t", await server.QueryAsync("select current_setting('max_connections'), count(*) between 3 and 60 " +
            "from pg_stat_activity where application_name = 'daybook'"));
    }
}

using Daybook.Memory;
using Daybook.Orleans.Silo;
using Daybook.Orleans.Tests.Partitions;
using Daybook.Projections;
using Daybook.Servers.Debian;
using Daybook.Servers.Postgres;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Xunit.Abstractions;

namespace Daybook.Orleans.Tests.Clients;

/// <summary>Both kinds of clients, with real silos that are broken or get another book.</summary>
public sealed class ReplacedBookTests(ITestOutputHelper output) : ClusterTest(output)
{
    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task Clients_ask_for_a_restart_and_never_read_the_documents_of_the_old_book()
    {
        await using var postgres = await PostgresServer.StartAsync();
        await using var cluster = new MemoryCluster(book => book.UsePurseTotals(postgres.ConnectionString)) { Trusted = OrleansPorts.Silo };
        var (inSilo, old) = (await cluster.AddClientSiloAsync(), await cluster.AddAsync());
        IHost[] clients = [inSilo, await cluster.ConnectAsync(through: 0)];
        var filled = Assert.IsType<Outcome.Accepted>(await FillAsync(old));
        await old.Services.GetRequiredService<IProjections>().WaitForAsync("purse_totals", filled.Position);
        foreach (var client in clients)
        {
            await UntilAsync(client, HealthStatus.Healthy, "ready", "live", "progress");
            Assert.Equal(new PurseTotal(5, 1), await ReadAsync(client));
        }

        await cluster.RemoveAsync(old);
        await cluster.AddAsync(book => book.UseLedgers(_ => new(new MemoryLedgerStore())).UseCoordinator(_ => new(new MemoryCoordinator()))
            .Configure(options => options.Partitions = 2));

        foreach (var client in clients)
        {
            await UntilAsync(client, HealthStatus.Unhealthy, "live", "ready", "progress");
            await FailsAsync(ReadAsync(client), "Restart the client");
            await FailsAsync(FillAsync(client), "Restart the client");
        }
        var restarted = await cluster.ConnectAsync(through: 0);
        await UntilAsync(restarted, HealthStatus.Healthy, "ready", "live");
        await FailsAsync(ReadAsync(restarted), "was built from book");
        await UntilAsync(restarted, HealthStatus.Unhealthy, "progress");
    }

    [Fact, Soak]
    public async Task Silo_without_its_store_keeps_no_client_from_connecting()
    {
        await using var cluster = new MemoryCluster { Trusted = OrleansPorts.Silo };
        await cluster.AddAsync();
        await cluster.AddAsync(book => book.UseLedgers(_ => throw new DaybookException(ErrorCode.Unavailable, "The store is down.")));

        foreach (var client in new[] { await cluster.ConnectAsync(through: 1), await cluster.AddClientSiloAsync() })
        {
            await UntilAsync(client, HealthStatus.Healthy, "ready");
            Assert.IsType<Outcome.Accepted>(await FillAsync(client, MemoryCluster.PursesOf(cluster.Silos[0]).First()));
        }
    }

    private static Task<Outcome> FillAsync(IHost host, string purse = "p") =>
        MemoryCluster.BookOf(host).SendAsync(new Fill(purse, 5), new CommandId(Guid.NewGuid())).AsTask();

    private static Task<PurseTotal?> ReadAsync(IHost host) =>
        host.Services.GetRequiredService<IReadModel<PurseTotal>>().GetAsync("p").AsTask();

    private static async Task FailsAsync(Task call, string text)
    {
        var error = await Assert.ThrowsAsync<DaybookException>(() => call);
        Assert.Contains(text, error.Message, StringComparison.Ordinal);
        Assert.Equal(ErrorCode.OtherBook, error.Code);
    }

    private static async Task UntilAsync(IHost host, HealthStatus status, params string[] tags)
    {
        var health = host.Services.GetRequiredService<HealthCheckService>();
        foreach (var tag in tags)
        {
            await Wait.UntilAsync(
                async () => Assert.Single((await health.CheckHealthAsync(check => check.Tags.Contains(tag))).Entries).Value.Status
                    == status,
                $"{tag} is {status}");
        }
    }
}

using System.Net;
using Daybook.Hosting;
using Daybook.Orleans.Silo;
using Daybook.Orleans.Tests.Partitions;
using Daybook.Postgres;
using Daybook.Postgres.Coordination;
using Daybook.Postgres.Ledgers;
using Daybook.Postgres.Store;
using Daybook.Servers.Debian;
using Daybook.Servers.Postgres;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;

namespace Daybook.Orleans.Tests.Replicas;

/// <summary>Replicas of a book in PostgreSQL that waits for an operator.</summary>
[Soak]
public sealed class StoppedBookTests
{
    private const string Remedy = "daybook failover accept-loss";

    [SkippableTheory(typeof(MissingToolException)), InlineData(false), InlineData(true)]
    public async Task Running_and_starting_replicas_report_the_stop_and_a_new_one_serves_once_it_is_resumed(bool spreads)
    {
        await using var postgres = await PostgresServer.StartAsync();
        var options = new PostgresOptions { ConnectionString = postgres.ConnectionString, RequiresFsync = false };
        using IHost owner = await StartAsync(options, spreads), follower = await StartAsync(options, spreads);
        await Wait.UntilAsync(async () => await SendAsync(follower) is null, "a command was accepted");

        await postgres.QueryAsync("update daybook_store.server set lost = true");

        using IHost starting = await StartAsync(options, spreads), leaving = await StartAsync(options, spreads);
        foreach (var host in new[] { owner, follower, starting, leaving })
            await ReportsAsync(host);
        await Task.WhenAll(owner.StopAsync(), follower.StopAsync(), leaving.StopAsync());
        Assert.True(await PostgresFailover.AcceptLossAsync(options));
        await Wait.UntilAsync(async () => await SendAsync(starting) is null, "the waiting replica accepted a command");
        await Wait.UntilAsync(() => MemoryReplicas.IsHealthyAsync(starting), "it was healthy");
        await starting.StopAsync();
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Silo_with_the_new_id_serves_while_one_with_the_old_id_still_runs()
    {
        await using var postgres = await PostgresServer.StartAsync();
        var options = new PostgresOptions { ConnectionString = postgres.ConnectionString, RequiresFsync = false };
        await using var cluster = new MemoryCluster();
        var old = await cluster.AddAsync(UseStores);
        await Wait.UntilAsync(async () => await SendAsync(old) is null, "a command was accepted");
        await postgres.QueryAsync("update daybook_store.server set lost = true");
        await ReportsAsync(old);
        Assert.True(await PostgresFailover.AcceptLossAsync(options));

        var restarted = await cluster.AddAsync(UseStores);

        await Wait.UntilAsync(async () => await SendAsync(restarted) is null, "the new silo accepted a command");

        void UseStores(DaybookBuilder book) => book.UseLedgers(async token => await PostgresLedgerStore.OpenAsync(options, token))
            .UseCoordinator(async token => await PostgresCoordinator.OpenAsync(options, token));
    }

    private static async Task ReportsAsync(IHost host)
    {
        var health = host.Services.GetRequiredService<HealthCheckService>();
        await Wait.UntilAsync(async () => Names((await health.CheckHealthAsync()).Entries["daybook"].Description), "health named it");
        await Wait.UntilAsync(async () => Names(await SendAsync(host)), "a command named it");
        Assert.Equal(HealthStatus.Healthy, (await health.CheckHealthAsync(check => check.Tags.Contains("live"))).Status);

        static bool Names(string? text) => text?.Contains(Remedy, StringComparison.Ordinal) == true;
    }

    /// <returns>Null if the command was accepted; otherwise why not.</returns>
    private static async Task<string?> SendAsync(IHost host)
    {
        try
        {
            var outcome = await host.Services.GetRequiredService<IDaybook>().SendAsync(new Fill("a", 1), new CommandId(Guid.NewGuid()));
            return outcome is Outcome.Accepted ? null : outcome.ToString();
        }
        catch (DaybookException error)
        {
            return error.Code == ErrorCode.NotOwner ? nameof(ErrorCode.NotOwner) : error.Message;
        }
    }

    private static async Task<IHost> StartAsync(PostgresOptions options, bool spreads)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.AddDaybook(book => book.UsePostgres(options).AddHandlers(typeof(PurseHandlers)).Configure(o => o.Partitions = 2)
            .OnReplicas(replicas => (replicas.SpreadPartitions, replicas.Address) = (spreads, IPAddress.Loopback)));
        var host = builder.Build();
        await host.StartAsync().WaitAsync(Wait.Limit);
        return host;
    }
}

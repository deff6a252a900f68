using Daybook.BookKeeper;
using Daybook.Cluster.Tests.Books;
using Daybook.Cluster.Tests.Support;
using Daybook.Hosting;
using Daybook.Servers.BookKeeper;
using Daybook.Servers.Debian;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;

namespace Daybook.Cluster.Tests.Faults;

/// <summary>Three bookies and no spare: what one of them misses or loses shows, and can be copied back.</summary>
[Integration]
public sealed class MissedEntriesTests
{
    private readonly PassingLoad _load = new(seed: 29);

    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task Entries_that_a_bookie_missed_show_in_health_and_in_the_tool_until_they_are_copied()
    {
        await using var cluster = await BookieCluster.StartAsync(3);
        using (var first = await HostAsync(cluster))
        {
            await _load.SendAsync(BookOf(first), 20);
            await cluster.Bookies[0].StopAsync();
            await _load.SendAsync(BookOf(first), 50);
            await first.StopAsync();
        }
        using var host = await HostAsync(cluster); // its ledgers are created on two bookies
        await _load.SendAsync(BookOf(host), 20);
        await cluster.Bookies[0].RestartAsync();

        var lacks = $"bookie {cluster.Bookies[0].Id}";
        await Wait.UntilAsync(async () => await HealthAsync(host) is { Status: HealthStatus.Degraded } health
            && health.Data.ContainsKey("ledgers")
            && $"{health.Data.GetValueOrDefault(lacks)}".StartsWith("lacks", StringComparison.Ordinal),
            "health names both kinds of missing copies");
        Assert.Contains($"{lacks} lacks", await Tools.ExpectAsync(1, "doctor", "--book", cluster.Place), StringComparison.Ordinal);
        await Tools.ExpectAsync(1, "ledgers", "list", "--book", cluster.Place);
        Assert.Contains("Add --recover-open", await Tools.ExpectAsync(1, "ledgers", "replicate", "--book", cluster.Place),
            StringComparison.Ordinal);
        var fenced = BookOf(host).Partitions;
        await Tools.ExpectAsync(0, "ledgers", "replicate", "--recover-open", "--book", cluster.Place);
        await SendUntilTakenOverAsync(BookOf(host), fenced);
        await Tools.ExpectAsync(0, "doctor", "--book", cluster.Place);
        await Wait.UntilAsync(async () => (await HealthAsync(host)).Status == HealthStatus.Healthy, "health is green again");
        await _load.ExpectOnceAsync(BookOf(host));
        await host.StopAsync();

        await cluster.Bookies[1].KillAsync();
        await cluster.Bookies[2].KillAsync();
        await Tools.ExpectAsync(0, "export", "--book", cluster.Place);
    }

    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task S5_bookie_that_lost_its_data_stays_in_limbo_until_it_has_them_back()
    {
        await using var cluster = await BookieCluster.StartAsync(3);
        await using var client = await BookKeeperClient.ConnectAsync(Clients.Options(cluster.ConnectString));
        var (closed, open, bookie) = (await client.CreateAsync(), await client.CreateAsync(), cluster.Bookies[0]);
        foreach (var writer in (BookKeeperWriter[])[closed, open])
            await Task.WhenAll(Enumerable.Range(0, 50).Select(entry => writer.AppendAsync(LedgerLoad.PayloadOf(writer.Id, entry))));
        await closed.CloseAsync();
        await bookie.KillAsync();
        Directory.Delete(bookie.Data, recursive: true);
        await RestartAsync(bookie, "--replace-lost-data");

        var refused = await Assert.ThrowsAsync<InvalidOperationException>(() => RestartAsync(bookie, "--clear-limbo"));
        Assert.Contains($"it is missing 50 entries of ledger {closed.Id}", refused.Message, StringComparison.Ordinal);
        Assert.Contains($"ledger {open.Id} is open on it", refused.Message, StringComparison.Ordinal);
        await RestartAsync(bookie);
        var run = await BookieProcess.RunAsync("replicate", "--zk", cluster.ConnectString, "--lost", bookie.Id, "--recover-open");
        Assert.True(run.ExitCode == 0, run.Output + run.Error);
        await RestartAsync(bookie, "--clear-limbo");

        await cluster.Bookies[1].KillAsync();
        await cluster.Bookies[2].KillAsync();
        await using var fresh = await BookKeeperClient.ConnectAsync(Clients.Options(cluster.ConnectString));
        await Reading.ExpectAllAsync(fresh, closed.Id, new EntryId(49));
        await Reading.ExpectAllAsync(fresh, open.Id, new EntryId(49));
    }

    /// <summary>An owner finds out that its ledger was closed only when it writes. Commands that fail fast on one partition may never
    /// make the other write, so a fixed number of them is not enough.</summary>
    private Task SendUntilTakenOverAsync(Book book, IReadOnlyList<PartitionStatus> fenced) => Wait.UntilAsync(async () =>
    {
        var isTakenOver = book.Partitions.Zip(fenced).All(pair => pair.First.IsOwned && pair.First.Epoch != pair.Second.Epoch);
        return await _load.TrySendAsync(book, 20) && isTakenOver;
    }, "every partition has a new owner and accepts commands");

    private static Task RestartAsync(BookieProcess bookie, params string[] options)
    {
        bookie.Options = options;
        return bookie.RestartAsync();
    }

    private static async Task<IHost> HostAsync(BookieCluster cluster)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.AddDaybook(book => book.AddHandlers(typeof(PurseHandlers)).UseBookKeeper(cluster.ConnectString)
            .Configure(options => (options.Partitions, options.StandBy) = (2, false)));
        var host = builder.Build();
        await host.StartAsync();
        return host;
    }

    private static Book BookOf(IHost host) => IBookHost.Of(host.Services.GetRequiredService<IDaybook>())!.Local!;

    private static async Task<HealthReportEntry> HealthAsync(IHost host) =>
        (await host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync()).Entries["daybook-progress"];
}

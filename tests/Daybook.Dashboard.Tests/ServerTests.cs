using Daybook.BookKeeper;
using Daybook.Cli;
using Daybook.Core.Log;
using Daybook.Memory;
using Daybook.Postgres;
using Daybook.Servers.BookKeeper;
using Daybook.Servers.Debian;
using Daybook.Servers.Postgres;
using Daybook.Testing.Faults;

namespace Daybook.Dashboard.Tests;

/// <summary>What the page shows of books on other stores.</summary>
public sealed class ServerTests
{
    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task Fragments_on_a_bookie_that_is_gone_are_shown()
    {
        await using var cluster = await BookieCluster.StartAsync(3);
        await using var shop = await RunningShop.StartAsync(configure: book => book.UseBookKeeper(cluster.ConnectString));
        await shop.SendAsync(new Order("ink", 5));
        await Wait.UntilAsync(async () => (await shop.GetAsync("api/ledgers")) is var all && all.GetProperty("ledgers").GetInt32() >= 4
            && all.GetProperty("missingCount").GetInt32() == 0, "all ledgers have their copies");

        var lost = cluster.Bookies[0];
        await lost.StopAsync();

        await Wait.UntilAsync(async () => (await shop.GetAsync("api/ledgers")).GetProperty("missing").EnumerateArray()
            .Any(fragment => fragment.GetProperty("gone").EnumerateArray().Any(bookie => bookie.GetString() == lost.Id)
                && fragment.GetProperty("ensemble").GetArrayLength() == 3), "the fragments without a copy");
        Assert.Contains((await shop.GetAsync("api/ledgers/0")).EnumerateArray(),
            fragment => fragment.GetProperty("partition").GetInt32() == 0);
    }

    [SkippableFact(typeof(MissingToolException)), Integration, Soak]
    public async Task Projection_in_PostgreSQL_is_rebuilt_while_it_is_read()
    {
        await using var server = await PostgresServer.StartAsync();
        await using var shop = await RunningShop.StartWithOperatorAsync(book => book.UsePostgresProjections(server.ConnectionString));
        await shop.SendAsync(new Order("ink", 5));

        Assert.Equal((0, "A new build of levels is being filled. 'projections status' shows its progress."),
            await RebuildAsync("--token", "ada"));

        await Wait.UntilAsync(async () => (await shop.GetAsync("api/overview")).GetProperty("projections").EnumerateArray()
            .Any(build => build.GetProperty("build").GetInt32() == 2 && build.GetProperty("isCurrent").GetBoolean()),
            "the second build is shown");
        Assert.Contains("\"rebuild\"", Assert.Single(await shop.ActionsAsync()), StringComparison.Ordinal);
        Assert.Equal(2, (await RebuildAsync("--token", "ada", "--manual")).Code);

        async Task<(int Code, string Output)> RebuildAsync(params string[] words)
        {
            using var output = new StringWriter();
            var node = shop.Address.GetLeftPart(UriPartial.Authority);
            return (await DaybookTool.RunAsync(["projections", "rebuild", "levels", "--book", node, .. words], _ => null, output, output),
                output.ToString().Trim());
        }
    }

    [Fact]
    public async Task Aggregate_that_others_wait_for_is_shown_with_what_holds_it()
    {
        var ledgers = new FaultyLedgerStore(new MemoryLedgerStore());
        await using var shop = await RunningShop.StartAsync(
            configure: book => book.UseLedgers(_ => new(ledgers)).UseCoordinator(_ => new(new MemoryCoordinator())));
        var map = new PartitionMap(4);
        var other = Enumerable.Range(0, 100).Select(number => $"paper {number}")
            .First(item => map.Of(new StreamId($"stock/{item}")) != map.Of(new StreamId("stock/ink")));
        foreach (var item in new[] { "ink", other })
            await shop.SendAsync(new Order(item, 5));
        ledgers.Hold();
        var moving = shop.SendAsync(new Move("ink", other, 1));
        await ledgers.WhenHeldAsync(1);
        var others = Enumerable.Range(0, 3).Select(_ => shop.SendAsync(new Take("ink", 1))).ToArray();

        await Wait.UntilAsync(
            async () => (await shop.GetAsync("api/overview")).GetProperty("partitions").GetProperty("lockWaits").GetInt32() == 3,
            "three waits");
        var partition = (await shop.GetAsync("api/partitions")).GetProperty("rows").EnumerateArray()
            .Single(row => row.GetProperty("lockWaits").GetInt32() == 3);
        var wait = (await shop.GetAsync($"api/partitions/{partition.GetProperty("partition")}")).GetProperty("lockWaits")[0];

        Assert.Equal(("stock/ink", 3), (wait.GetProperty("stream").GetString(), wait.GetProperty("waiting").GetInt32()));
        Assert.StartsWith("transaction ", wait.GetProperty("holder").GetString(), StringComparison.Ordinal);
        ledgers.Release();
        Assert.All(await Task.WhenAll([moving, .. others]), outcome => Assert.IsType<Outcome.Accepted>(outcome));
    }
}

using Daybook.Benchmarks.OrderEntry;
using Daybook.Benchmarks.Silos;
using Daybook.Servers.Postgres;

namespace Daybook.Benchmarks.Tests;

public sealed class OrderEntryTests
{
    private static readonly DataScale s_small = new(Items: 1000, Customers: 30);

    [Fact]
    public async Task Book_and_baseline_give_the_same_replies()
    {
        await using var server = await PostgresServer.StartAsync(new PostgresServerOptions { Fsync = true });
        await using var sql = new OrdersInSql(server.ConnectionString);
        await using var book = await OrderEntryScenario.Domain().UseMemory().OpenAsync();
        OrderRun ours = new(new OrdersInBook(book), s_small, 1), theirs = new(sql, s_small, 1);
        await Task.WhenAll(ours.LoadAsync(), theirs.LoadAsync());

        for (var i = 0; i < 400; i++)
            Assert.Equal(await theirs.Terminals[0].RunAsync(), await ours.Terminals[0].RunAsync());
        await Task.WhenAll(ours.CheckAsync(), theirs.CheckAsync());
    }

    [Fact]
    public async Task Concurrent_clients_need_no_retry_and_the_check_finds_half_a_transaction()
    {
        await using var book = await OrderEntryScenario.Domain().UseMemory().OpenAsync();
        var system = new OrdersInBook(book);
        var run = new OrderRun(system, s_small, 20);
        await run.LoadAsync();
        await RunEachAsync(run, 100);
        await run.CheckAsync();
        Assert.Equal(0, system.Retries);

        EventData[] half = [new("entry-received", """{"amount":1}"""u8.ToArray())];
        await book.Streams.AppendAsync(new StreamId("entry-district/1,1"), ExpectedVersion.Any, half, CommandId.From("seeded", "1"));
        Assert.Equal(["1", "9"], (await system.ReadAllAsync()).Broken(s_small, run.Terminals));
    }

    [Fact, Soak]
    public async Task Workload_stays_consistent_on_three_silos_while_one_is_killed()
    {
        await using var bench = await SiloBench.StartAsync(new BenchmarkArguments { Scenario = "silo-order-entry" });
        var run = new OrderRun(new OrdersInBook(bench.Book), s_small, 20);
        await run.LoadAsync();

        var running = RunEachAsync(run, 40);
        while (!running.IsCompleted && run.Terminals.Sum(terminal => terminal.Ordered) < 100)
            await Task.Delay(10);
        Assert.False(running.IsCompletedSuccessfully);
        await bench.Silos.MaxBy(silo => SiloProgram.PartitionsOf(silo).Length)!.KillAsync();
        await running;

        await run.CheckAsync();
    }

    private static Task RunEachAsync(OrderRun run, int transactions) => Task.WhenAll(run.Terminals.Select(async terminal =>
    {
        for (var i = 0; i < transactions; i++)
            await terminal.RunAsync();
    }));
}

using System.Diagnostics;
using System.Text.Json;
using Daybook.Benchmarks;
using Daybook.Benchmarks.Measuring;
using Daybook.Benchmarks.Scale;
using Daybook.Benchmarks.Scenarios;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Logging;

namespace Daybook.Peers.Everyday;

/// <summary>
/// The reads of an ordinary application, an import and a rebuild, in Daybook and Marten on one PostgreSQL. <c>--accounts</c> is the number
/// of orders. Each read must give the same result in both. Rounds alternate, and the medians count.
/// </summary>
/// <param name="overHttp">Whether each read goes through a web server in this process, which returns it as JSON.</param>
internal sealed class EverydayScenario(bool overHttp) : IScenario
{
    /// <summary>For each row and system. One client leaves a core to the compiler.</summary>
    private const double WarmUpSeconds = 3;

    public async Task RunAsync(BenchmarkArguments arguments, string folder)
    {
        var orders = new Orders(arguments.Accounts);
        await using var server = await PostgresSystem.StartServerAsync();
        await using var ours = await DaybookOrders.OpenAsync(server.ConnectionString, orders, arguments.Partitions);
        await using var theirs = await MartenOrders.OpenAsync(server.ConnectionString, orders);
        await TimeOnceAsync("import", store => store.ImportAsync());
        await using var web = await ServeAsync(ours, theirs);
        using var client = new HttpClient { BaseAddress = new(web.Urls.Single()) };
        var rows = new OrderedDictionary<string, Func<int, Task<object?>>[]>();
        foreach (var (row, read) in ours.Reads)
        {
            Func<int, Task<object?>>[] reads = [read, theirs.Reads[row]];
            await RequireSameAsync(row, reads, orders);
            rows[row] = overHttp ? [Get(client, $"/0/{row}"), Get(client, $"/1/{row}")] : reads;
            foreach (var warmed in rows[row])
                await MeasureAsync(arguments, warmed, clients: 1, WarmUpSeconds);
        }
        foreach (var (row, reads) in rows)
        {
            foreach (var clients in arguments.InFlight is { } given ? [given] : row is "document" or "page" ? [1, 16] : (int[])[1])
                await CompareAsync(arguments, row, clients, reads);
        }
        if (!overHttp)
            await TimeOnceAsync("rebuild", store => store.RebuildAsync());

        async Task TimeOnceAsync(string row, Func<IOrderStore, Task> work)
        {
            var seconds = new List<double>();
            foreach (var store in (IOrderStore[])[ours, theirs])
            {
                var clock = Stopwatch.StartNew();
                await work(store);
                seconds.Add(clock.Elapsed.TotalSeconds);
                await ColdBook.SettleAsync(server.ConnectionString);
            }
            NewReport(arguments, row).Add("seconds", seconds[0]).Add("marten_seconds", seconds[1]).Add("of_peer", seconds[1] / seconds[0])
                .Print();
        }
    }

    private static Report NewReport(BenchmarkArguments arguments, string row) =>
        new Report(arguments.Scenario, arguments.Json).Add("row", row).Add("orders", arguments.Accounts);

    private static async Task CompareAsync(BenchmarkArguments arguments, string row, int clients, Func<int, Task<object?>>[] reads)
    {
        var rounds = Array.ConvertAll(reads, _ => new List<LoadResult>());
        for (var round = 0; round <= arguments.Rounds; round++)
        {
            foreach (var (read, loads) in reads.Zip(rounds))
                loads.Add(await MeasureAsync(arguments, read, clients, arguments.Seconds));
        }
        // The first round warms up.
        var medians = Array.ConvertAll(rounds, loads => loads.Skip(1).OrderBy(load => load.PerSecond).ElementAt(arguments.Rounds / 2));
        NewReport(arguments, row).Add("clients", clients)
            .Add("ops_per_s", medians[0].PerSecond).Add("marten_ops_per_s", medians[1].PerSecond)
            .Add("cpu_us_per_op", medians[0].CpuMicroseconds).Add("marten_cpu_us_per_op", medians[1].CpuMicroseconds)
            .Add("of_peer", medians[0].PerSecond / medians[1].PerSecond).Print();
    }

    private static Task<LoadResult> MeasureAsync(
        BenchmarkArguments arguments, Func<int, Task<object?>> read, int clients, double seconds) =>
        ClosedLoop.MeasureAsync(clients, seconds, async _ => await read(Random.Shared.Next(arguments.Accounts)));

    private static async Task RequireSameAsync(string row, Func<int, Task<object?>>[] reads, Orders orders)
    {
        foreach (var number in (int[])[1, orders.Count / 2, orders.Count - 1])
        {
            var results = Array.ConvertAll(await Task.WhenAll(reads.Select(read => read(number))), each => JsonSerializer.Serialize(each));
            if (results[0] != results[1] || results[0] is "null" or "[]")
                throw new InvalidOperationException($"The row '{row}' gives {results[0]} in Daybook, and {results[1]} in Marten.");
        }
    }

    private static Func<int, Task<object?>> Get(HttpClient client, string route) =>
        async number => await client.GetByteArrayAsync(new Uri($"{route}/{number}", UriKind.Relative));

    private static async Task<WebApplication> ServeAsync(params IOrderStore[] stores)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        var app = builder.Build();
        app.Urls.Add("http://127.0.0.1:0");
        var reads = Array.ConvertAll(stores, store => store.Reads);
        app.MapGet("/{system}/{row}/{number}", (int system, string row, int number) => reads[system][row](number));
        await app.StartAsync();
        return app;
    }
}

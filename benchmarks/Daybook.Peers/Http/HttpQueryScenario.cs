using System.Net.Http.Json;
using Daybook.Benchmarks;
using Daybook.Benchmarks.Measuring;
using Daybook.Benchmarks.Scenarios;

namespace Daybook.Peers.Http;

/// <summary>The load of <c>http-transfer</c>, mixed with queries. Each query must show its client's last transfer. The systems take turns,
/// and the median round of each counts.</summary>
internal sealed class HttpQueryScenario : IScenario
{
    private static readonly string[] s_systems = [HttpSystem.WithModel, HttpSystem.Waited, HttpSystem.Marten];
    private static readonly (int Clients, int TransfersPerQuery)[] s_mixes = [(64, 9), (16, 1), (1, 1)];

    public async Task RunAsync(BenchmarkArguments arguments, string folder)
    {
        var systems = Array.ConvertAll(s_systems, name => new QueriedSystem(name, Directory.CreateDirectory($"{folder}/{name}").FullName));
        try
        {
            foreach (var system in systems)
                await system.StartAsync(arguments);
            foreach (var (clients, transfersPerQuery) in s_mixes)
                await CompareAsync(systems, arguments with { InFlight = clients }, transfersPerQuery);
        }
        finally
        {
            await Task.WhenAll(systems.Select(system => system.DisposeAsync().AsTask()));
        }
    }

    private static async Task CompareAsync(QueriedSystem[] systems, BenchmarkArguments load, int transfersPerQuery)
    {
        foreach (var system in systems)
            await HttpRound.WarmUpAsync(load, warming => system.RoundAsync(warming, transfersPerQuery));
        var rounds = systems.ToDictionary(system => system.Name, _ => new List<HttpRound>());
        foreach (var system in Enumerable.Repeat(systems, load.Rounds).SelectMany(turn => turn))
            rounds[system.Name].Add(await system.RoundAsync(load, transfersPerQuery));
        foreach (var name in s_systems)
        {
            var round = MedianOf(name);
            new Report(load.Scenario, load.Json).Add("system", name).Add("in_flight", load.InFlight!.Value)
                .Add("transfers_per_query", transfersPerQuery).Add("jit_share", round.JitShare)
                .Add("ops_per_s", round.PerSecond).AddRange(rounds[name].Select(each => each.PerSecond))
                .Add("p50_us", round.Load.P50).Add("p99_us", round.Load.P99)
                .Add("cpu_us_per_op", round.CpuPerRequest).Add("database_cpu_us_per_op", round.DatabaseCpuPerRequest)
                .Add("commits_per_op", round.CommitsPerRequest)
                .Add("of_marten", round.PerSecond / MedianOf(HttpSystem.Marten).PerSecond)
                .Add("of_waited", round.PerSecond / MedianOf(HttpSystem.Waited).PerSecond).Print();
        }

        HttpRound MedianOf(string name) => rounds[name].OrderBy(round => round.PerSecond).ElementAt(rounds[name].Count / 2);
    }

    private sealed class QueriedSystem(string name, string folder) : IAsyncDisposable
    {
        private readonly RunningServer _server = new();

        public string Name => name;

        public Task StartAsync(BenchmarkArguments arguments) => _server.StartAsync(name, arguments, Path.Combine(folder, "book"));

        public async Task<HttpRound> RoundAsync(BenchmarkArguments load, int transfersPerQuery)
        {
            var amounts = await ReadAmountsAsync(load);
            var before = await _server.ReadAsync();
            var result = await Wrk.QueryAsync(_server.Url, load, folder, transfersPerQuery, amounts);
            var round = new HttpRound(before, result, await _server.ReadAsync());
            await _server.IdleAsync();
            return round;
        }

        public ValueTask DisposeAsync() => _server.DisposeAsync();

        /// <summary>A round ends with transfers in flight, so the next one cannot continue from the amounts that its clients knew.
        /// </summary>
        private async Task<long[]> ReadAmountsAsync(BenchmarkArguments load)
        {
            using var http = new HttpClient { BaseAddress = new Uri(_server.Url) };
            string[] accounts = [.. BenchmarkBook.AccountNames(load.Accounts, load.Groups)];
            var amounts = new long[accounts.Length];
            await Parallel.ForAsync(0, accounts.Length, new ParallelOptions { MaxDegreeOfParallelism = 16 }, async (i, token) =>
                amounts[i] = (await http.GetFromJsonAsync<ListedAccount>($"{TransferServer.ListRoute}/{accounts[i]}", token))!.Amount);
            return amounts;
        }
    }
}

using System.Diagnostics;
using System.Net.Http.Json;
using Daybook.AspNetCore;
using Daybook.Benchmarks;
using Daybook.Benchmarks.Measuring;
using Daybook.Benchmarks.Scenarios;

namespace Daybook.Peers.Http;

/// <summary>Transfers mixed with queries over HTTP. Each client has accounts of its own, and each query must show that client's last
/// transfer. The systems take turns, and the median round of each counts.</summary>
internal sealed class HttpQueryScenario : IScenario
{
    private const int WarmUpSeconds = 10;

    private static readonly string[] s_systems = [HttpSystem.WithModel, HttpSystem.Waited, HttpSystem.Marten];
    private static readonly (int Clients, int TransfersPerQuery)[] s_loads = [(64, 9), (1, 1), (16, 1)];

    public async Task RunAsync(BenchmarkArguments arguments, string folder)
    {
        var systems = Array.ConvertAll(s_systems, name => new QueriedSystem(name, arguments));
        try
        {
            foreach (var system in systems)
            {
                await system.StartAsync(Path.Combine(folder, system.Name));
                await system.RunAsync(s_loads[0], WarmUpSeconds);
                await system.RunAsync(s_loads[2], WarmUpSeconds);
            }
            foreach (var load in s_loads)
                await CompareAsync(systems, load, arguments);
        }
        finally
        {
            await Task.WhenAll(systems.Select(system => system.DisposeAsync().AsTask()));
        }
    }

    private static async Task CompareAsync(QueriedSystem[] systems, (int Clients, int TransfersPerQuery) load, BenchmarkArguments arguments)
    {
        var rates = systems.ToDictionary(system => system.Name, _ => new List<double>());
        for (var turn = 0; turn < arguments.Rounds * systems.Length; turn++)
            rates[systems[turn % systems.Length].Name].Add(await systems[turn % systems.Length].RunAsync(load, arguments.Seconds));
        foreach (var name in s_systems)
        {
            new Report(arguments.Scenario, arguments.Json).Add("system", name).Add("in_flight", load.Clients)
                .Add("transfers_per_query", load.TransfersPerQuery).Add("ops_per_s", MedianOf(name)).AddRange(rates[name])
                .Add("of_marten", MedianOf(name) / MedianOf(HttpSystem.Marten))
                .Add("of_waited", MedianOf(name) / MedianOf(HttpSystem.Waited)).Print();
        }

        double MedianOf(string name) => rates[name].Order().ElementAt(rates[name].Count / 2);
    }

    /// <summary>A server, and the amounts that its accounts must have.</summary>
    private sealed class QueriedSystem(string name, BenchmarkArguments arguments) : IAsyncDisposable
    {
        private readonly RunningServer _server = new();
        private readonly HttpClient _http = new();
        private readonly string[] _accounts = [.. BenchmarkBook.AccountNames(arguments.Accounts, arguments.Groups)];
        private readonly long[] _amounts = new long[arguments.Accounts];

        public string Name => name;

        public async Task StartAsync(string folder)
        {
            await _server.StartAsync(name, arguments, folder);
            _http.BaseAddress = new Uri(_server.Url);
            Array.Fill(_amounts, await AmountOfAsync(0));
        }

        /// <returns>The requests a second.</returns>
        public async Task<double> RunAsync((int Clients, int TransfersPerQuery) load, double seconds)
        {
            var watch = Stopwatch.StartNew();
            var requests = await Task.WhenAll(Enumerable.Range(0, load.Clients).Select(async client =>
            {
                var sent = 0;
                for (; watch.Elapsed.TotalSeconds < seconds; sent += load.TransfersPerQuery + 1)
                    await TransferAndQueryAsync(client, load.Clients, load.TransfersPerQuery);
                return sent;
            }));
            var rate = requests.Sum() / watch.Elapsed.TotalSeconds;
            await _server.IdleAsync();
            return rate;
        }

        public ValueTask DisposeAsync()
        {
            _http.Dispose();
            return _server.DisposeAsync();
        }

        private async Task TransferAndQueryAsync(int client, int clients, int transfers)
        {
            var own = _accounts.Length / clients;
            var to = 0;
            for (var i = 0; i < transfers; i++)
            {
                var pick = Random.Shared.Next(own);
                var from = (client * own) + pick;
                to = (client * own) + ((pick + Random.Shared.Next(1, own)) % own);
                using var request = new HttpRequestMessage(HttpMethod.Post, TransferServer.Route)
                {
                    Content = JsonContent.Create(new { From = _accounts[from], To = _accounts[to], Amount = 1 }),
                    Headers = { { CommandHeaders.IdempotencyKey, Guid.NewGuid().ToString() } },
                };
                using var response = await _http.SendAsync(request);
                response.EnsureSuccessStatusCode();
                _amounts[from]--;
                _amounts[to]++;
            }
            if (await AmountOfAsync(to) is var shown && shown != _amounts[to])
                throw new InvalidOperationException($"{name} shows {shown} for {_accounts[to]}, which has {_amounts[to]}.");
        }

        private Task<long> AmountOfAsync(int account) => _http.GetFromJsonAsync<long>($"{TransferServer.ListRoute}/{_accounts[account]}");
    }
}

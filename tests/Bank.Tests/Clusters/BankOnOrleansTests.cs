using System.Globalization;
using System.Net.Http.Json;
using Daybook.Servers.BookKeeper;
using Daybook.Servers.Debian;
using Daybook.Servers.Processes;

namespace Bank.Tests.Clusters;

/// <summary>The sample with grains: two silos and a front end.</summary>
[Soak]
public sealed class BankOnOrleansTests : IDisposable
{
    private const int Accounts = 10;
    private static readonly string[] s_currencies = ["EUR"];
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(100);

    private readonly FreePorts _ports = new();
    private readonly HttpClient _http = new();

    public void Dispose()
    {
        _http.Dispose();
        _ports.Dispose();
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Transfers_salaries_and_interest_are_paid_once_while_a_silo_is_killed()
    {
        await using var servers = await BookieCluster.StartAsync(3);
        await using var first = StartSilo(servers.ConnectString);
        await using var second = StartSilo(servers.ConnectString);
        _http.BaseAddress = new Uri($"http://127.0.0.1:{_ports.Take()}");
        await using var web = Start("web", servers.ConnectString, "--urls", $"{_http.BaseAddress}");
        await Task.WhenAll(Enumerable.Range(0, Accounts).Select(OpenAsync));

        var paying = Task.WhenAll(Enumerable.Range(0, Accounts).Select(account => PayAsync(account, times: 100)));
        await first.KillAsync();
        await paying;
        var salaries = Enumerable.Range(1, 3).ToDictionary(NameOf, _ => 5m);
        for (var i = 0; i < 2; i++)
            Assert.Equal("{}", await PostAsync($"salaries/{NameOf(0)}/2026-12/EUR", salaries));

        var balances = await Task.WhenAll(Enumerable.Range(0, Accounts).Select(BalanceAsync));
        Assert.Equal([985m, 1005m, 1005m, 1005m, .. Enumerable.Repeat(1000m, Accounts - 4)], balances);
        Assert.Equal(1025.1m,
            decimal.Parse(await PostAsync($"accounts/{NameOf(1)}/EUR/interest?percent=2", ""), CultureInfo.InvariantCulture));
        Assert.Equal(1025.1m, await BalanceAsync(1));
    }

    private static string NameOf(int account) => $"a{account % Accounts}";

    private async Task OpenAsync(int account)
    {
        await PostAsync("daybook/commands/Open", new { account = NameOf(account), currencies = s_currencies }, $"open {account}");
        await PostAsync("daybook/commands/Deposit", new { account = NameOf(account), currency = "EUR", amount = 1000 }, $"fill {account}");
    }

    /// <summary>Pays one euro to the next account again and again: in the end each account holds what it held.</summary>
    private async Task PayAsync(int account, int times)
    {
        for (var i = 0; i < times; i++)
            await PostAsync("daybook/commands/Transfer",
                new { from = NameOf(account), to = NameOf(account + 1), currency = "EUR", amount = 1 }, $"pay {account} {i}");
    }

    private async Task<decimal> BalanceAsync(int account) =>
        decimal.Parse(await TryAsync(() => _http.GetAsync(new Uri($"accounts/{NameOf(account)}/EUR", UriKind.Relative))),
            CultureInfo.InvariantCulture);

    private Task<string> PostAsync<T>(string path, T body, string key = "") => TryAsync(() =>
    {
        var request = new HttpRequestMessage(HttpMethod.Post, path) { Content = JsonContent.Create(body) };
        if (key.Length > 0)
            request.Headers.Add("Idempotency-Key", key);
        return _http.SendAsync(request);
    });

    /// <summary>Sends a request until it is answered: the front end may not run yet, and a silo was killed.</summary>
    private static async Task<string> TryAsync(Func<Task<HttpResponseMessage>> send)
    {
        while (true)
        {
            try
            {
                using var response = await send();
                var text = await response.Content.ReadAsStringAsync();
                if ((int)response.StatusCode < 500)
                    return response.IsSuccessStatusCode ? text : throw new InvalidOperationException(text);
            }
            catch (HttpRequestException)
            {
            }
            await Task.Delay(s_pause);
        }
    }

    private ServerProcess StartSilo(string zooKeeper) =>
        Start("silo", zooKeeper, "--Silo:SiloPort", $"{_ports.Take()}", "--Silo:GatewayPort", $"{_ports.Take()}");

    private static ServerProcess Start(string role, string zooKeeper, params string[] more) =>
        ServerProcess.Start("dotnet",
            ["exec", Path.Combine(AppContext.BaseDirectory, "BankOnOrleans.dll"), role, "--ZooKeeper", zooKeeper, .. more]);
}

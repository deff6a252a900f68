using System.Net.Http.Json;
using System.Text.Json;
using Daybook.Servers.BookKeeper;
using Daybook.Servers.Debian;
using Daybook.Servers.Packages;
using Daybook.Servers.Processes;

namespace Daybook.Orleans.Tests.Templates;

[Soak]
public sealed class SiloTemplateTests
{
    private static readonly string[] s_packages =
    [
        "Daybook.Abstractions", "Daybook.AspNetCore", "Daybook.BookKeeper", "Daybook.Core", "Daybook.Dashboard", "Daybook.Hosting",
        "Daybook.Orleans", "Daybook.Plugins", "Daybook.Testing", "Daybook.Tiering", "Daybook.ZooKeeper",
    ];

    [SkippableFact(typeof(MissingToolException))]
    public async Task Silos_of_the_template_share_a_book_and_each_takes_every_request()
    {
        await using var cluster = await BookieCluster.StartAsync(3);
        using var solution = await TemplateSolution.NewAsync(s_packages, "daybook-silo", "Acme.Stock");
        Assert.Contains("Passed!", await solution.TestAsync("Acme.Stock"), StringComparison.Ordinal);

        using var ports = new FreePorts();
        await using var one = Start(ports, out var first);
        await using var two = Start(ports, out var second);
        using var http = new HttpClient();
        foreach (var silo in new[] { first, second })
        {
            await Wait.UntilAsync(() => Health.IsGoodAsync(silo), "the silo was healthy");
            using var add = new HttpRequestMessage(HttpMethod.Post, new Uri(silo, "/daybook/commands/Add"))
            {
                Content = JsonContent.Create(new { item = "nail", count = 2 }), Headers = { { "Idempotency-Key", $"to {silo.Port}" } },
            };
            var answer = await http.SendAsync(add);
            Assert.True(answer.IsSuccessStatusCode, await answer.Content.ReadAsStringAsync());
        }
        var item = await http.GetFromJsonAsync<JsonElement>(new Uri(first, "/daybook/aggregates/item/nail"));
        Assert.Equal(4, item.GetProperty("count").GetInt32());

        ServerProcess Start(FreePorts free, out Uri address)
        {
            address = new Uri($"http://127.0.0.1:{free.Take()}");
            return ServerProcess.Start("dotnet",
            [
                solution["Acme.Stock/Acme.Stock/bin/Debug/net10.0/Acme.Stock.dll"], "--urls", $"{address}", "--ZooKeeper",
                cluster.ConnectString, "--Daybook:AllowAnonymous", "true",
                "--Silo:AdvertisedIPAddress", "127.0.0.1", "--Silo:SiloPort", $"{free.Take()}", "--Silo:GatewayPort", $"{free.Take()}",
            ], solution["Acme.Stock"]);
        }
    }
}

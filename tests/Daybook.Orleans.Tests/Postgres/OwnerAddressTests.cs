using System.Net;
using System.Text.Json;
using Daybook.Cli;
using Daybook.Dashboard;
using Daybook.Hosting;
using Daybook.Postgres;
using Daybook.Servers.Debian;
using Daybook.Servers.Postgres;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Daybook.Orleans.Tests.Postgres;

public sealed class OwnerAddressTests
{
    [SkippableTheory(typeof(MissingToolException)), InlineData(false), InlineData(true), Soak]
    public async Task Status_of_the_store_and_of_a_node_shows_where_the_owner_listens(bool spreads)
    {
        await using var server = await PostgresServer.StartAsync(new() { Fsync = true });
        var builder = WebApplication.CreateBuilder(["--urls", "http://127.0.0.1:0", "--environment", "Development"]);
        builder.Logging.ClearProviders();
        builder.AddDaybook(book => book
            .UsePostgres(server.ConnectionString, options => options with { LeaseTime = TimeSpan.FromMinutes(1) })
            .OnReplicas(options => (options.SpreadPartitions, options.Address) = (spreads, IPAddress.Loopback)));
        await using var app = builder.Build();
        app.MapDaybookDashboard();
        await app.StartAsync();
        await Replicas.MemoryReplicas.OwnsAllAsync(app);
        var address = app.Services.GetRequiredService<ILocalSiloDetails>().SiloAddress.Endpoint.ToString();

        foreach (var place in (string[])[server.ConnectionString, app.Urls.Single()])
        {
            Assert.Contains(address, await StatusAsync(place), StringComparison.Ordinal);
            Assert.All(JsonElement.Parse(await StatusAsync(place, "--json")).EnumerateArray(), row => Assert.Equal(
                ($"process {Environment.ProcessId} on {Environment.MachineName}", address),
                (row.GetProperty("owner").GetString(), row.GetProperty("address").GetString())));
        }
        await app.StopAsync();
    }

    private static async Task<string> StatusAsync(params string[] words)
    {
        using var output = new StringWriter();
        Assert.True(await DaybookTool.RunAsync(["status", "--book", .. words], _ => null, output, output) == 0, output.ToString());
        return output.ToString();
    }
}

using Daybook.AspNetCore;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Xunit.Abstractions;

namespace Daybook.Orleans.Tests.Partitions;

public sealed class ClientGatewayTests(ITestOutputHelper output) : ClusterTest(output)
{
    [Fact, Soak]
    public async Task Web_front_end_that_is_a_client_serves_the_book_of_the_cluster()
    {
        await using var cluster = await MemoryCluster.StartAsync(silos: 1);
        var builder = WebApplication.CreateSlimBuilder();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        cluster.AddClient(builder);
        await using var app = builder.Build();
        app.MapDaybook(configure: options => options.ExposeAll()).AllowAnonymous().MapReadTogether();
        await app.StartAsync();
        using var client = new ApiClient(new Uri(app.Urls.Single()));
        for (var i = 0; i < 2; i++)
            Assert.Equal("1", (await client.PostAsync("/daybook/commands/Fill", """{"purse":"a","by":10}""", "k")).Text("version"));
        Assert.Equal("10", (await client.GetAsync("/daybook/aggregates/purse/a")).Text("coins"));
        Assert.Equal("""[{"stream":"purse/a","version":1,"state":{"coins":10}},{"stream":"purse/b","version":0,"state":null}]""",
            (await client.GetAsync("/daybook/aggregates?id=purse/a&id=purse/b")).Body.GetRawText());
        await app.StopAsync();
    }
}

using System.Net.ServerSentEvents;
using System.Text.RegularExpressions;
using Daybook.AspNetCore;
using Daybook.Embedded;
using Daybook.Projections;
using Daybook.Testing;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Logging;

namespace Daybook.Hosting.Tests.Http;

[Integration]
public sealed class SeveralBooksTests
{
    [Fact]
    public async Task Books_of_one_host_are_injected_by_their_keys_and_served_apart()
    {
        using var folder = new TemporaryFolder();
        var builder = WebApplication.CreateSlimBuilder();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Logging.ClearProviders();
        builder.AddDaybook(book => book.UseMemory().AddHandlers(typeof(JarHandlers)).AddProjection<Jars, JarRow>());
        builder.AddDaybook("cellar", book => book.UseEmbedded(folder.Path).AddHandlers(typeof(JarHandlers)).AddProjection<Jars, JarRow>());
        await using var app = builder.Build();
        app.MapDaybook(configure: options => options.ExposeAll()).AllowAnonymous();
        var cellar = app.MapDaybook("/cellar", options => options.ExposeAll().Book = "cellar").AllowAnonymous();
        cellar.MapCommand<Put, Put>("/puts", (put, _) => put);
        cellar.MapEvents();
        app.MapGet("/rows/{jar}",
            async ([FromKeyedServices("cellar")] IReadModel<JarRow> rows, string jar) => await rows.GetAsync($"jar/{jar}"));
        await app.StartAsync();

        using var client = new ApiClient(new Uri(app.Urls.Single()));
        Assert.Equal(200, (await client.PostAsync("/daybook/commands/Put", """{"jar":"a","amount":1}""")).Status);
        Assert.Equal(200, (await client.PostAsync("/cellar/commands/Put", """{"jar":"a","amount":20}""")).Status);
        Assert.Equal("1", (await client.GetAsync("/daybook/aggregates/jar/a")).Text("amount"));
        Assert.Equal("20", (await client.GetAsync("/cellar/aggregates/jar/a")).Text("amount"));
        Assert.Equal(200, (await client.PostAsync("/cellar/puts", """{"jar":"b","amount":300}""")).Status);
        Assert.Equal("300", (await client.GetAsync("/cellar/aggregates/jar/b")).Text("amount"));
        Assert.Equal(["20", "300"], await AmountsAsync(client, "/cellar/events", 2));
        Assert.Equal(new Jar(20), (await app.Services.GetRequiredKeyedService<IDaybook>("cellar").ReadAsync<Jar>("a")).State);
        await app.Services.GetRequiredKeyedService<IDaybook>("cellar").WaitUntilSettledAsync(Wait.Limit);
        Assert.Equal("20", (await client.GetAsync("/rows/a")).Text("amount"));

        var health = await app.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync();
        Assert.Equal(["daybook", "daybook-cellar", "daybook-cellar-live", "daybook-cellar-progress", "daybook-live", "daybook-progress"],
            health.Entries.Keys.Order());
        Assert.Equal(HealthStatus.Healthy, health.Status);
    }

    /// <summary>The amounts of the first events, sorted: streams of several partitions arrive in any order.</summary>
    private static async Task<string[]> AmountsAsync(ApiClient client, string path, int count)
    {
        await using var body = await client.Http.GetStreamAsync(path);
        var events = await SseParser.Create(body).EnumerateAsync().Take(count).ToListAsync();
        return [.. events.Select(one => Regex.Match(one.Data, "\"amount\":(\\d+)").Groups[1].Value).Order(StringComparer.Ordinal)];
    }

    [Fact]
    public void Gateway_of_a_book_that_the_host_does_not_have_is_refused_by_its_key()
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.AddDaybook(book => book.UseMemory().AddHandlers(typeof(JarHandlers)));
        using var app = builder.Build();
        var refused = Assert.Throws<DaybookException>(() => app.MapDaybook(configure: options => options.Book = "cellar"));
        Assert.Contains("with the key 'cellar'", refused.Message, StringComparison.Ordinal);
    }
}

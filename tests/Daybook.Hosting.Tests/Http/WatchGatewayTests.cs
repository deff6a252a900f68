using System.Net.ServerSentEvents;
using Daybook.AspNetCore;
using Daybook.Projections;
using Daybook.Testing.Time;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;

namespace Daybook.Hosting.Tests.Http;

/// <summary>Live results as server-sent events.</summary>
[Integration]
public sealed class WatchGatewayTests
{
    private static CancellationToken Limit => new CancellationTokenSource(Wait.Limit).Token;

    [Fact]
    public async Task Client_gets_a_document_and_its_changes_until_the_server_stops()
    {
        await using var gateway = await StartAsync();
        await using var jar = await WatchAsync(gateway, "jars/a/b");
        var inCode = gateway.Services.GetRequiredService<IReadModel<Jar>>().WatchAsync("a/b").ToListAsync(Limit);

        Assert.Equal("null", await NextAsync(jar));
        await gateway.PutAsync("a/b", 3);
        Assert.Equal("""{"amount":3}""", await NextAsync(jar));
        await gateway.StopAsync();

        Assert.False(await jar.MoveNextAsync());
        Assert.InRange((await inCode).Count, 0, 2);
    }

    [Fact]
    public async Task Each_tenant_watches_its_own_documents_and_a_caller_without_one_is_forbidden()
    {
        await using var gateway = await StartAsync(options => options.SeparateTenants(context => context.User.FindFirst("sub")?.Value));
        await gateway.PutAsync("a", 1, null, NamedUser.As("north"));
        await using var jar = await WatchAsync(gateway, "jars/a", "south");
        await using var foreign = await WatchAsync(gateway, "jars/@tenant:north/a", "south");
        await using var full = await WatchAsync(gateway, "full?least=1", "south");
        Assert.Equal(("null", "null", "[]"), (await NextAsync(jar), await NextAsync(foreign), await NextAsync(full)));

        await gateway.PutAsync("b", 1, null, NamedUser.As("north"));
        await gateway.PutAsync("a", 2, null, NamedUser.As("south"));

        Assert.Equal(("""{"amount":2}""", """["a"]"""), (await NextAsync(jar), await NextAsync(full)));
        Assert.Equal(403, (await gateway.Client.GetAsync("/daybook/jars/a")).Status);
    }

    [Theory, InlineData("jars/a"), InlineData("full?least=1")]
    public async Task Policy_of_a_state_holds_for_its_watch(string path)
    {
        await using var gateway = await StartAsync(options => options.Authorize<Jar>("keepers"));

        Assert.Equal(401, (await gateway.Client.GetAsync($"/daybook/{path}")).Status);
        Assert.Equal(403, (await gateway.Client.GetAsync($"/daybook/{path}", NamedUser.As("ann"))).Status);
        await using var allowed = await WatchAsync(gateway, path, "kim/keeper");
        Assert.NotEmpty(await NextAsync(allowed));
    }

    [Fact]
    public async Task Stream_ends_when_the_login_expires()
    {
        var time = new ManualTime();
        await using var gateway = await Gateway.StartAsync(
            conventions: all => all.MapWatch<Jar>("/jars/{key}").AddEndpointFilter((call, next) =>
            {
                call.HttpContext.Features.Get<IAuthenticateResultFeature>()!.AuthenticateResult!.Properties!.ExpiresUtc =
                    time.GetUtcNow().AddSeconds(2);
                return next(call);
            }),
            replace: services => services.AddSingleton<TimeProvider>(time), book: book => book.AddReadModel<Jar>());
        await using var jar = await WatchAsync(gateway, "jars/a", "ann");
        Assert.Equal("null", await NextAsync(jar));

        time.Advance(TimeSpan.FromSeconds(2));

        Assert.False(await jar.MoveNextAsync());
    }

    [Fact]
    public async Task Bad_query_and_one_watcher_too_many_are_problems_and_a_client_that_leaves_frees_its_place()
    {
        await using var gateway = await StartAsync(most: 1);
        Assert.Contains("least", (await gateway.Client.GetAsync("/daybook/full")).Problem(400), StringComparison.Ordinal);
        using (await gateway.Client.Http.GetAsync("/daybook/jars/a", HttpCompletionOption.ResponseHeadersRead))
            Assert.Equal(429, (await gateway.Client.GetAsync("/daybook/jars/b")).Status);

        await Wait.UntilAsync(
            async () =>
            {
                using var again = await gateway.Client.Http.GetAsync("/daybook/jars/b", HttpCompletionOption.ResponseHeadersRead);
                return again.IsSuccessStatusCode;
            },
            "the place was free");
    }

    [Fact]
    public async Task Route_without_a_key_is_refused()
    {
        var refused = await Assert.ThrowsAsync<DaybookException>(() => Gateway.StartAsync(conventions: all => all.MapWatch<Jar>("/{id}")));

        Assert.Contains("End the route with /{**key}", refused.Message, StringComparison.Ordinal);
    }

    private static Task<Gateway> StartAsync(Action<DaybookHttpOptions>? configure = null, int most = 10) => Gateway.StartAsync(
        configure, Map, book: book => book.AddReadModel<Jar>().ConfigureProjections(o => o with { MaxWatchers = most }));

    private static void Map(RouteGroupBuilder all)
    {
        all.MapWatch<Jar>("/jars/{**key}");
        all.MapWatch("/full", async (IReadModel<Jar> jars, HttpContext http, CancellationToken token) =>
        {
            if (!int.TryParse(http.Request.Query["least"], out var least))
                throw new HttpProblemException(400, "Bad query", "Give 'least'.");
            return (await jars.Query().Where(jar => jar.Amount >= least).PageAsync(10, null, token)).Items.Select(item => item.Key);
        });
    }

    private static async Task<IAsyncEnumerator<SseItem<string>>> WatchAsync(Gateway gateway, string path, string user = "")
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, $"/daybook/{path}") { Headers = { { "X-User", user } } };
        var response = await gateway.Client.Http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
        Assert.Equal("text/event-stream", response.Content.Headers.ContentType?.MediaType);
        return SseParser.Create(await response.Content.ReadAsStreamAsync()).EnumerateAsync().GetAsyncEnumerator(Limit);
    }

    private static async Task<string> NextAsync(IAsyncEnumerator<SseItem<string>> events)
    {
        Assert.True(await events.MoveNextAsync());
        return events.Current.Data;
    }
}

using Daybook.AspNetCore;
using Microsoft.AspNetCore.Builder;

namespace Daybook.Hosting.Tests.Http;

/// <summary><c>Authorize</c> covers every route that sends the command, or shows the aggregate.</summary>
[Integration]
public sealed class RoutePolicyTests
{
    [Theory]
    [InlineData(true, "plain", 403), InlineData(false, "plain", 403), InlineData(true, "login", 403), InlineData(true, "group/plain", 403)]
    [InlineData(true, "any", 403), InlineData(false, "any", 403), InlineData(true, "looked-up", 403)]
    [InlineData(true, "own", 200), InlineData(false, "own", 403), InlineData(true, "open", 200)]
    public async Task Policy_of_a_command_holds_at_a_route_unless_that_replaces_it(bool isExposed, string route, int status)
    {
        await using var gateway = await Gateway.StartAsync(
            options => (isExposed ? options.Expose<Put>() : options.ExposeNothing()).Authorize<Put>("keepers"),
            all =>
            {
                all.MapCommand<int, Put>("/plain", PutOf);
                all.MapCommand<int, Put>("/login", PutOf).RequireAuthorization();
                all.MapGroup("/group").RequireAuthorization(policy => policy.RequireClaim("sub")).MapCommand<int, Put>("/plain", PutOf);
                all.MapCommand<int, object>("/any", PutOf);
                all.MapCommand<IServiceProvider, Put>("/looked-up", (id, _, _, _) => Task.FromResult(PutOf(1, id)));
                all.MapCommand<int, Put>("/own", PutOf).RequireAuthorization(policy => policy.RequireClaim("sub"));
                all.MapCommand<int, Put>("/open", PutOf).AllowAnonymous();
            });

        Assert.Equal(status, (await gateway.Client.PostAsync($"/daybook/{route}", "1", null, NamedUser.As("ann"))).Status);
        Assert.Equal(200, (await gateway.Client.PostAsync($"/daybook/{route}", "1", null, NamedUser.As("kim/keeper"))).Status);
        Assert.Equal(status == 200 ? 2 : 1, (await gateway.Book.ReadAsync<Jar>("a")).State?.Amount);
    }

    [Fact]
    public async Task Policies_hold_in_a_group_that_allows_anonymous_callers()
    {
        await using var gateway = await Gateway.StartAsync(
            options => options.Authorize<Take>("keepers").Authorize<Jar>("keepers"), all => all.AllowAnonymous().MapReadTogether());

        Assert.Equal(200, (await gateway.PutAsync("a", 1)).Status);
        Assert.Equal(401, (await gateway.SendAsync("Take", """{"jar":"a","amount":1}""")).Status);
        Assert.Equal(401, (await gateway.ReadAsync("jar/a")).Status);
        Assert.Equal(401, (await gateway.Client.GetAsync("/daybook/aggregates?id=jar/a")).Status);
    }

    [Theory, InlineData("own"), InlineData("same"), InlineData("login"), InlineData("group/plain"), InlineData("other")]
    public async Task Policy_of_a_route_holds_in_a_gateway_that_allows_anonymous_callers(string route)
    {
        await using var gateway = await Gateway.StartAsync(options => options.Expose<Put>().Authorize<Put>("keepers"), all =>
        {
            all.AllowAnonymous();
            all.MapCommand<int, Put>("/own", PutOf).RequireAuthorization(policy => policy.RequireClaim("sub"));
            all.MapCommand<int, Put>("/same", PutOf).RequireAuthorization("keepers");
            all.MapCommand<int, Take>("/login", (amount, _) => new("a", amount)).RequireAuthorization();
            all.MapGroup("/group").RequireAuthorization().MapCommand<int, Take>("/plain", (amount, _) => new("a", amount));
            all.MapPost("/other", () => "open").RequireAuthorization();
        });

        Assert.Equal(401, (await gateway.Client.PostAsync($"/daybook/{route}", "1")).Status);
    }

    [Theory, InlineData("all", 403), InlineData("jars", 403), InlineData("types", 403), InlineData("cups", 200), InlineData("open", 200)]
    public async Task Policy_of_an_aggregate_holds_for_each_stream_that_can_have_its_events(string route, int status)
    {
        await using var gateway = await Gateway.StartAsync(options => options.Authorize<Jar>("keepers"), all =>
        {
            all.MapEvents("/all");
            all.MapEvents("/jars", new EventFilter { Category = "jar" });
            all.MapEvents("/types", new EventFilter { Types = ["hosting.put-in"] });
            all.MapEvents("/cups", new EventFilter { Category = "cup" });
            all.MapEvents("/open").AllowAnonymous();
        });

        Assert.Equal((status, 200), (await StatusAsync("ann"), await StatusAsync("kim/keeper")));

        async Task<int> StatusAsync(string user)
        {
            using var request = new HttpRequestMessage(HttpMethod.Get, $"/daybook/{route}") { Headers = { { "X-User", user } } };
            using var response = await gateway.Client.Http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
            return (int)response.StatusCode;
        }
    }

    private static Put PutOf(int amount, CommandId id) => new("a", amount);
}

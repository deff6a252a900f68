using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using static Daybook.Cli.Tests.InProcessTool;

namespace Daybook.Dashboard.Tests;

/// <summary>Every user may act, but only ada may do what cannot be undone.</summary>
public sealed class IrreversibleActionTests
{
    private static readonly string[] s_routine =
        ["resume", "settle", "rebuild", "move", "replay", "suspend-tenant", "resume-tenant", "pause-consumer", "resume-consumer"];

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Every_route_that_is_not_known_as_routine_needs_the_stricter_policy(bool isOpen)
    {
        await using var shop = await RunningShop.StartAsync(Users.Add, app => _ = isOpen ? Map(app).AllowAnonymous() : Map(app));
        var actions = shop.Services.GetRequiredService<EndpointDataSource>().Endpoints.OfType<RouteEndpoint>()
            .Where(endpoint => endpoint.Metadata.GetMetadata<IHttpMethodMetadata>()?.HttpMethods is not ["GET"])
            .Select(endpoint => endpoint.RoutePattern.RawText!.Split('/')[^1]).ToList();

        Assert.Contains("redact", actions);
        foreach (var action in actions)
        {
            Assert.Equal((action, s_routine.Contains(action) ? HttpStatusCode.BadRequest : HttpStatusCode.Forbidden),
                (action, (await shop.ActAsync(action, "no JSON", "bob")).StatusCode));
            Assert.Equal(HttpStatusCode.BadRequest, (await shop.ActAsync(action, "no JSON")).StatusCode);
        }
        using var skip = await shop.ActAsync("resume", """{"projection":"levels","partition":0,"skip":0}""", "bob");
        Assert.Equal(HttpStatusCode.Forbidden, skip.StatusCode);
        Assert.Empty(await shop.ActionsAsync());
        shop.Client.DefaultRequestHeaders.Add(Users.Header, "bob");
        Assert.Equal(actions.Except(s_routine).Append("skip").Order(),
            (await shop.GetAsync("api/denied-actions")).EnumerateArray().Select(action => $"{action}").Order());
    }

    [Fact]
    public async Task Tool_names_the_policy_that_its_user_lacks()
    {
        await using var shop = await RunningShop.StartAsync(Users.Add, app => Map(app));
        await shop.Book.ForTenant("north").SendAsync(new Order("ink", 1), new CommandId(Guid.NewGuid()));

        foreach (var line in new[] { "tenants delete north", "redact stock/ink 1 --tenant north --field pieces=0 --reason PCI" })
        {
            var (code, output) = await ToolAsync([.. line.Split(' '), "--yes", "--book", $"{shop.Address}", "--token", "bob"]);
            Assert.True(code == 2 && output.Contains("IrreversibleActionPolicy", StringComparison.Ordinal), output);
        }

        Assert.Empty(await shop.ActionsAsync());
    }

    [Theory]
    [InlineData("misspelled")]
    [InlineData("second login")]
    public async Task Policy_that_is_unknown_or_wants_another_login_denies(string stricter)
    {
        await using var shop = await RunningShop.StartAsync(host =>
        {
            Users.Add(host);
            host.Services.AddAuthentication().AddCookie("second");
            host.Services.AddAuthorizationBuilder()
                .AddPolicy("second login", policy => policy.AddAuthenticationSchemes("second").RequireAuthenticatedUser());
        }, app => Map(app, stricter));

        Assert.Equal(HttpStatusCode.Forbidden, (await shop.ActAsync("finalize", "{}")).StatusCode);
        Assert.Equal(HttpStatusCode.OK, (await shop.ActAsync("settle", """{"partition":0}""")).StatusCode);
    }

    [Fact]
    public async Task Stricter_policy_alone_is_an_error()
    {
        await using var shop = await RunningShop.StartAsync(map: app => Assert.Contains("Set both",
            Assert.Throws<DaybookException>(() => app.MapDaybookDashboard(configure: o => o.IrreversibleActionPolicy = "a")).Message,
            StringComparison.Ordinal));
    }

    internal static RouteGroupBuilder Map(WebApplication app, string stricter = Users.Operators) =>
        app.MapDaybookDashboard(configure: options => (options.ActionPolicy, options.IrreversibleActionPolicy) = (Users.Staff, stricter));
}

using System.Net;
using System.Text.RegularExpressions;
using Daybook.Core.Operations;
using Daybook.Dashboard.Tenants;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;

namespace Daybook.Dashboard.Tests.Browsing;

/// <summary>The server keeps a request to the tenant that it names, on every route.</summary>
public sealed partial class TenantLimitTests
{
    private const string North = "stock/@tenant:north/ink", South = "stock/@tenant:south/ink";

    /// <summary>These report on the whole book, on pages that say so.</summary>
    private static readonly string[] s_wholeBook = ["api/overview", "api/projections", "api/parts", "api/jobs"];

    [Fact]
    public async Task Every_route_declares_its_tenant_and_one_that_does_not_is_refused()
    {
        await using var shop = await RunningShop.StartAsync(Users.Add,
            app => app.MapDaybookDashboard(configure: options => options.ActionPolicy = Users.Operators).MapGet("api/new", () => "south"));

        var undeclared = EndpointsOf(shop).Where(endpoint => endpoint.Metadata.GetMetadata<TenantAware>() is null)
            .Select(endpoint => endpoint.RoutePattern.RawText);

        Assert.Equal(["/dashboard/", "/dashboard/api/new", "/dashboard/assets/{name}"], undeclared.Order(StringComparer.Ordinal));
        Assert.Equal("south", await shop.Client.GetStringAsync("api/new"));
        Choose(shop, "north");
        await ExpectRefusalAsync(shop.Client.GetAsync("api/new"), "api/new");
        Choose(shop, "no/name");
        Assert.Equal(HttpStatusCode.BadRequest, (await shop.Client.GetAsync("api/streams")).StatusCode);
    }

    [Fact]
    public async Task No_action_reaches_another_tenant_or_the_whole_book()
    {
        await using var shop = await TwoTenants.StartAsync();
        var offset = await TwoTenants.ParkAsync(shop, shop.Book.ForTenant("south"));
        var bodies = BodiesOutsideNorth(offset).ToLookup(each => each.Action, each => each.Body);
        var actions = EndpointsOf(shop).Where(endpoint => endpoint.Metadata.GetMetadata<IHttpMethodMetadata>()?.HttpMethods is not ["GET"])
            .Select(endpoint => endpoint.RoutePattern.RawText!.Split('/')[^1]).ToList();
        Choose(shop, "north");

        Assert.Empty(bodies.Select(group => group.Key).Except(actions));
        foreach (var action in actions)
        {
            foreach (var body in bodies[action].DefaultIfEmpty("{}"))
                await ExpectRefusalAsync(shop.ActAsync(action, body), $"{action} {body}");
        }

        Choose(shop, null);
        Assert.Empty(await shop.ActionsAsync());
    }

    [Fact]
    public async Task Actions_on_the_chosen_tenant_run()
    {
        await using var shop = await TwoTenants.StartAsync();
        var offset = await TwoTenants.ParkAsync(shop, shop.Book.ForTenant("north"));
        Choose(shop, "north");
        (string Action, string Body)[] allowed =
        [
            ("resume", $$"""{"projection":"levels","partition":0,"skip":{{offset}}}"""),
            ("drop", $$"""{"reaction":"ship","stream":"{{North}}","version":1}"""),
            ("delete-aggregates", $$"""{"streams":["{{North}}"],"dryRun":true,"force":true}"""),
            ("delete-aggregates", """{"streams":["stock/ink"],"tenant":"north","dryRun":true,"force":true}"""),
            ("suspend-tenant", """{"tenant":"north"}"""),
        ];

        foreach (var (action, body) in allowed)
        {
            using var response = await shop.ActAsync(action, body);
            Assert.True(response.IsSuccessStatusCode, $"{action}: {await response.Content.ReadAsStringAsync()}");
        }

        Choose(shop, null);
        Assert.Equal(3, (await shop.ActionsAsync()).Length);
    }

    [Fact]
    public async Task No_query_returns_another_tenants_data()
    {
        await using var shop = await TwoTenants.StartAsync();
        string[] addresses =
        [
            .. Catalog.Queries.Where(query => !s_wholeBook.Contains(query.Route)).Select(query => AddressOf(query, "south")),
            "api/records/0?from=0", "api/streams?tenant=south", "api/tenants?tenant=south", $"api/commands/{Guid.NewGuid()}?at=0@0",
            $"api/as-of?streams={North}%0A{South}&time=2999-01-01", $"api/commands/{TwoTenants.Rejected.InScopeOf("south")}",
            $"api/outcomes/{TwoTenants.Rejected.InScopeOf("south")}",
        ];
        Assert.InRange((await ShowingSouthAsync()).Count, 15, addresses.Length);

        Choose(shop, "north");

        Assert.Empty(await ShowingSouthAsync());
        await ExpectRefusalAsync(shop.Client.GetAsync($"api/state?stream={South}&version=1"), "state");
        await ExpectRefusalAsync(shop.Client.GetAsync("api/events?stream=stock/ink"), "events of no tenant");
        await ExpectRefusalAsync(shop.Client.GetAsync($"api/commands/{TwoTenants.Rejected.InScopeOf("south")}"), "rejection");
        await ExpectRefusalAsync(shop.Client.GetAsync($"api/commands/{TwoTenants.Accepted}"), "command of no tenant");
        foreach (var query in Catalog.Queries.Where(query => query.Route is not ("api/export" or "api/export/{partition:int}"
            or "api/transactions")))
        {
            using var response = await shop.Client.GetAsync(AddressOf(query, "north"));
            Assert.True(response.IsSuccessStatusCode, $"{query.Route}: {await response.Content.ReadAsStringAsync()}");
        }
        Assert.Equal(North, Assert.Single((await shop.GetAsync("api/dead-letters")).EnumerateArray()).GetProperty("stream").GetString());

        async Task<List<string>> ShowingSouthAsync()
        {
            var found = new List<string>();
            foreach (var address in addresses)
            {
                using var response = await shop.Client.GetAsync(address);
                if (response.IsSuccessStatusCode && await response.Content.ReadAsStringAsync() is var text
                    && text.Contains("south", StringComparison.Ordinal))
                    found.Add(address);
            }
            return found;
        }
    }

    private static IEnumerable<(string Action, string Body)> BodiesOutsideNorth(long offset)
    {
        const string Fields = """ "versions":[1],"fields":[{"path":"pieces","replacement":"0"}],"reason":"PCI","force":true """;
        yield return ("resume", $$"""{"projection":"levels","partition":0,"skip":{{offset}}}""");
        yield return ("resume", """{"projection":"levels","partition":0}""");
        yield return ("resume", """{"projection":"levels"}""");
        yield return ("redact", $$"""{"stream":"stock/ink","tenant":"south",{{Fields}}}""");
        yield return ("delete-aggregates", """{"streams":["stock/ink"],"tenant":"south","force":true}""");
        foreach (var stream in new[] { South, "stock/ink", "stock/@tenant:northern/ink" })
        {
            yield return ("redact", $$"""{"stream":"{{stream}}",{{Fields}}}""");
            yield return ("delete-aggregates", $$"""{"streams":["{{North}}","{{stream}}"],"force":true}""");
            yield return ("replay", $$"""{"reaction":"ship","stream":"{{stream}}","version":1}""");
            yield return ("drop", $$"""{"reaction":"ship","stream":"{{stream}}","version":1}""");
        }
        foreach (var verb in new[] { "suspend", "resume", "delete" })
            yield return ($"{verb}-tenant", """{"tenant":"south"}""");
    }

    /// <summary>The address of a query with its required arguments, which name a tenant's data.</summary>
    private static string AddressOf(Query query, string tenant)
    {
        var parameters = query.Parameters.Where(each => each.IsRequired).Select(each => $"{each.Name}={{{each.Name}}}");
        return Placeholder().Replace($"{query.Route}?{string.Join('&', parameters)}", found => found.Groups[1].Value switch
        {
            "stream" or "streams" => $"stock/@tenant:{tenant}/ink",
            "id" => $"{TwoTenants.Accepted.InScopeOf(tenant)}",
            "key" => $"@tenant:{tenant}/stock/ink",
            "partition" => "0",
            "version" => "1",
            "time" => "2999-01-01",
            "projection" => "levels",
            "correlation" => TwoTenants.Correlation,
            var name => throw new InvalidOperationException($"Supply a value for '{name}'."),
        });
    }

    [GeneratedRegex(@"\{(\w+)[^}]*\}")]
    private static partial Regex Placeholder();

    private static IEnumerable<RouteEndpoint> EndpointsOf(RunningShop shop) =>
        shop.Services.GetRequiredService<EndpointDataSource>().Endpoints.OfType<RouteEndpoint>();

    private static void Choose(RunningShop shop, string? tenant)
    {
        shop.Client.DefaultRequestHeaders.Remove(TenantLimit.Header);
        if (tenant is not null)
            shop.Client.DefaultRequestHeaders.Add(TenantLimit.Header, tenant);
    }

    private static async Task ExpectRefusalAsync(Task<HttpResponseMessage> sending, string request)
    {
        using var response = await sending;
        var text = await response.Content.ReadAsStringAsync();
        Assert.True(response.StatusCode == HttpStatusCode.Forbidden && text.Contains("limited to tenant north", StringComparison.Ordinal),
            $"{request}: {response.StatusCode}: {text}");
    }
}

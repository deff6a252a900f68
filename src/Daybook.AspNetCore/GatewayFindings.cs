using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.Hosting;

namespace Daybook.AspNetCore;

/// <summary>Finds what an application's gateways would serve although nobody has said so, and options that have no effect.</summary>
/// <param name="endpoints">All endpoints of the application.</param>
internal sealed class GatewayFindings(IEnumerable<Endpoint> endpoints)
{
    private readonly ILookup<DaybookHttpOptions?, RouteEndpoint> _routes = endpoints.OfType<RouteEndpoint>()
        .Where(route => route.Metadata.GetMetadata<ISuppressMatchingMetadata>() is null)
        .Where(route => route.Metadata.Any(item => item is DaybookHttpOptions or IDaybookRoute))
        .ToLookup(route => route.Metadata.GetMetadata<DaybookHttpOptions>());

    public required IHostEnvironment Environment { get; init; }

    /// <summary>Whether the application has registered ASP.NET Core's authorization.</summary>
    public required bool HasAuthorization { get; init; }

    public required bool HasFallbackPolicy { get; init; }

    /// <summary>Whether the application has declared tenants for the book with a key.</summary>
    public required Func<string?, bool> HasTenants { get; init; }

    private IEnumerable<DaybookHttpOptions> Gateways => _routes.Select(routes => routes.Key).OfType<DaybookHttpOptions>();

    /// <summary>The text of the error; null if there is no finding.</summary>
    public string? Describe()
    {
        string[] open = Environment.IsDevelopment() ? [] : [.. Gateways.SelectMany(Unlisted), .. _routes.SelectMany(Unguarded)];
        string[] all =
        [
            .. open,
            .. Gateways.SelectMany(gateway => Unscoped(gateway).Concat(Unfiltered(gateway))),
            .. Gateways.SelectMany(gateway => Idle(gateway).Concat(Bypassed(gateway))),
            .. _routes[null].Where(route => route.Metadata.GetMetadata<TogetherRoute>() is not null)
                .Select(route => $"{NameOf(route)} is outside a gateway. Call MapReadTogether on the group that MapDaybook returns."),
        ];
        if (all.Length == 0)
            return null;
        var findings = string.Concat(all.Distinct().Select(finding => $"\n- {finding}"));
        return open.Length == 0
            ? $"The HTTP gateway cannot start:{findings}"
            : $"The HTTP gateway cannot start in the environment '{Environment.EnvironmentName}':{findings}\nOn a developer's machine, " +
                "set ASPNETCORE_ENVIRONMENT=Development, where the gateway needs neither a list nor a policy.";
    }

    private static IEnumerable<string> Unlisted(DaybookHttpOptions gateway)
    {
        if (gateway.HasChosen)
            yield break;
        var examples = gateway.Catalog.Commands.Where(gateway.ServesCommand).Take(1)
            .Concat(gateway.Catalog.Aggregates.Select(aggregate => aggregate.StateType).Take(1));
        var calls = string.Concat(examples.Select(type => $".Expose<{type.Name}>()").DefaultIfEmpty(".ExposeNothing()"));
        yield return $"The gateway at '{gateway.Prefix}' does not say what it serves. List the commands and aggregates, as in " +
            $"MapDaybook(\"{gateway.Prefix}\", options => options{calls}). To serve every one, call options.ExposeAll(); to serve only " +
            "your own routes, call options.ExposeNothing().";
    }

    private IEnumerable<string> Unguarded(IGrouping<DaybookHttpOptions?, RouteEndpoint> routes)
    {
        var open = routes.Where(route => route.Metadata.GetMetadata<NotFoundRoute>() is null && !route.Metadata.Any(item =>
            item is IAuthorizeData or IAllowAnonymous or AuthorizationPolicy or IAuthorizationRequirementData)).ToList();
        if (HasFallbackPolicy || open.Count == 0)
            yield break;
        var place = routes.Key is { } gateway ? $"MapDaybook(\"{gateway.Prefix}\", ...)" : "MapGroup(...)";
        var services = HasAuthorization ? ""
            : " A login also needs builder.Services.AddAuthorization() and a scheme, as in AddAuthentication().AddJwtBearer().";
        yield return $"Anyone could call {NamesOf(open)}. To require a login, write {place}.RequireAuthorization(); to let everyone " +
            $"in, write {place}.AllowAnonymous().{services}";
    }

    private IEnumerable<string> Unscoped(DaybookHttpOptions gateway)
    {
        if (gateway is { SeparatesTenants: false, LeavesTenant: false } && HasTenants(gateway.Book))
            yield return $"The application separates tenants, but the gateway at '{gateway.Prefix}' does not. Add " +
                "options.SeparateTenants(http => http.User.FindFirst(\"tenant\")?.Value). If its callers may read all tenants, add " +
                "options.LeaveTenant().";
        else if (gateway is { SeparatesTenants: true, LeavesTenant: true })
            yield return $"The gateway at '{gateway.Prefix}' calls both SeparateTenants and LeaveTenant. Remove one of them.";
    }

    private IEnumerable<string> Unfiltered(DaybookHttpOptions gateway) =>
        from route in _routes[gateway].Concat(gateway.Book is null ? _routes[null] : [])
        where route.Metadata.GetMetadata<EventRoute>() is { Filter: null }
        let hidden = gateway.Catalog.Aggregates.Where(aggregate => !gateway.ServesAggregate(aggregate.StateType)).ToList()
        where hidden.Count > 0
        let shown = gateway.Catalog.Aggregates.Except(hidden).Concat(hidden).First()
        select $"{NameOf(route)} would stream the events of {string.Join(", ", hidden.Select(each => each.StateType.Name))}, which the " +
            "gateway does not expose. Choose the events, as in " +
            $"MapEvents(filter: new EventFilter {{ Category = \"{shown.Category}\" }}). To stream all of them, pass new EventFilter().";

    private IEnumerable<string> Idle(DaybookHttpOptions gateway)
    {
        foreach (var type in gateway.Creating.Where(type => !gateway.Catalog.Commands.Contains(type) || !gateway.ServesCommand(type)))
        {
            yield return $"Creates<{type.Name}>() has no effect, because '{gateway.Prefix}' serves no command of that name. Add " +
                $"options.Expose<{type.Name}>(), or remove the call and pass 'created' to MapCommand.";
        }
        foreach (var type in gateway.Authorized.Where(type => !_routes[gateway].Any(route => GatewayPolicies.Guard(route, gateway, type))))
        {
            yield return $"Authorize<{type.Name}>() protects no route at '{gateway.Prefix}'. Add options.Expose<{type.Name}>(), or " +
                $"remove the call and add .RequireAuthorization(\"{gateway.PoliciesOf(type)[0].Policy}\") to your own endpoints.";
        }
    }

    /// <summary>Another gateway has its own rules, but a plain group has none.</summary>
    private IEnumerable<string> Bypassed(DaybookHttpOptions gateway) =>
        from route in _routes[null]
        where gateway.Book is null
        from type in gateway.Authorized
        where route.Metadata.GetMetadata<IDaybookRoute>()!.Concerns(type, gateway)
            || (route.Metadata.GetMetadata<SentType>()?.Command.IsAssignableFrom(type) == true && gateway.Catalog.Commands.Contains(type))
        where !GatewayPolicies.Replace(route, gateway, type)
        select $"{NameOf(route)} is outside the gateway at '{gateway.Prefix}', so Authorize<{type.Name}>() does not protect it. Map it " +
            $"on the group that MapDaybook returns, or add .RequireAuthorization(\"{gateway.PoliciesOf(type)[0].Policy}\") to it.";

    /// <summary>A command has a second route with its full name, and an aggregate one for HEAD.</summary>
    private static string NamesOf(List<RouteEndpoint> routes) => string.Join(", ", routes
        .DistinctBy(route => route.Metadata.GetMetadata<SentType>() is { } sent
            && route.RoutePattern.RawText!.Contains("commands/", StringComparison.Ordinal) ? sent : (object)NameOf(route))
        .Select(NameOf));

    private static string NameOf(RouteEndpoint route) => $"'{route.RoutePattern.RawText}'";
}

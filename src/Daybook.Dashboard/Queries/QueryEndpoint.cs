using Daybook.AspNetCore;
using Daybook.Core.Operations;
using Daybook.Dashboard.Tenants;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace Daybook.Dashboard.Queries;

/// <summary>Serves the report of one query.</summary>
/// <param name="Route">The route template.</param>
/// <param name="Parameters">The parameters of the query string, which the endpoint lists as metadata. Others are not passed on.</param>
internal sealed record QueryEndpoint(string Route, IReadOnlyList<(string Name, bool IsRequired)> Parameters)
{
    public void Map(RouteGroupBuilder group, HostedOperations operations)
    {
        var endpoint = group.MapGet(Route, async (HttpRequest request, CancellationToken cancellationToken) => TypedResults.Bytes(
            await RespondAsync(request, operations, cancellationToken).ConfigureAwait(false), "application/json; charset=utf-8"));
        endpoint.WithMetadata(Parameters);
        if (TenantQuery.HasRule(Route))
            endpoint.WithMetadata(TenantAware.Mark);
    }

    private Task<byte[]> RespondAsync(HttpRequest request, HostedOperations operations, CancellationToken cancellationToken)
    {
        return TenantLimit.Of(request) is { } limit
            ? new TenantQuery(limit, Route, Argument, RunAsync).RespondAsync()
            : RunAsync(Route, Argument);

        string? Argument(string name) => ArgumentOf(request, name);

        Task<byte[]> RunAsync(string route, Func<string, string?> argument) =>
            operations.QueryAsync(route, argument, HttpProblemException.NotFound, cancellationToken);
    }

    private string? ArgumentOf(HttpRequest request, string name) =>
        Parameters.Any(parameter => parameter.Name == name) ? request.Query[name] : request.RouteValues[name] as string;
}

using Daybook.AspNetCore;
using Daybook.Core.Operations;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace Daybook.Dashboard.Queries;

/// <summary>Serves the report of one query.</summary>
/// <param name="Route">The route template.</param>
/// <param name="Parameters">The parameters of the query string, which the endpoint lists as metadata. Others are not passed on.</param>
internal sealed record QueryEndpoint(string Route, IReadOnlyList<(string Name, bool IsRequired)> Parameters)
{
    public void Map(RouteGroupBuilder group, HostedOperations operations) =>
        group.MapGet(Route, async (HttpRequest request, CancellationToken cancellationToken) =>
        {
            var report = await operations
                .QueryAsync(Route, name => ArgumentOf(request, name), HttpProblemException.NotFound, cancellationToken)
                .ConfigureAwait(false);
            return TypedResults.Bytes(report, "application/json; charset=utf-8");
        }).WithMetadata(Parameters);

    private string? ArgumentOf(HttpRequest request, string name) =>
        Parameters.Any(parameter => parameter.Name == name) ? request.Query[name] : request.RouteValues[name] as string;
}

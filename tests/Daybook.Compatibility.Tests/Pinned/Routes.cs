using Microsoft.AspNetCore.Http.Metadata;
using Microsoft.AspNetCore.Routing;

namespace Daybook.Compatibility.Tests.Pinned;

/// <summary>Lists an application's HTTP routes: method and pattern, and the query parameters that it binds or declares.</summary>
internal static class Routes
{
    public static IEnumerable<string> Of(IEndpointRouteBuilder application) =>
        from endpoint in application.DataSources.SelectMany(source => source.Endpoints).OfType<RouteEndpoint>()
        from method in endpoint.Metadata.GetMetadata<IHttpMethodMetadata>()?.HttpMethods ?? ["*"]
        from query in QueryOf(endpoint).Concat(DeclaredQueryOf(endpoint)).Prepend("")
        select $"{method} {endpoint.RoutePattern.RawText}{query}";

    private static IEnumerable<string> QueryOf(RouteEndpoint endpoint) =>
        from parameter in endpoint.Metadata.GetOrderedMetadata<IParameterBindingMetadata>()
        let marks = parameter.ParameterInfo.GetCustomAttributes(inherit: true)
        where (parameter.HasTryParse || parameter.ParameterInfo.ParameterType == typeof(string))
            && endpoint.RoutePattern.GetParameter(parameter.Name) is null && !marks.OfType<IFromHeaderMetadata>().Any()
        let name = marks.OfType<IFromQueryMetadata>().FirstOrDefault()?.Name ?? parameter.Name
        select $" ?{name}{(parameter.IsOptional ? "" : ReleasedLists.Required)}";

    private static IEnumerable<string> DeclaredQueryOf(RouteEndpoint endpoint) =>
        from parameter in endpoint.Metadata.GetMetadata<IReadOnlyList<(string Name, bool IsRequired)>>() ?? []
        select $" ?{parameter.Name}{(parameter.IsRequired ? ReleasedLists.Required : "")}";
}

using Daybook.Projections;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.AspNetCore.Routing.Patterns;
using Microsoft.Extensions.DependencyInjection;

namespace Daybook.AspNetCore;

// The endpoints of live results.
public static partial class DaybookEndpoints
{
    /// <summary>
    /// Maps an endpoint that sends a document of a read model as server-sent events: its JSON at once, and again whenever it has changed.
    /// The data is <c>null</c> while no document has the key.
    /// </summary>
    /// <remarks>
    /// The group's policy and tenant apply, and for an aggregate's state also its <see cref="DaybookHttpOptions.Authorize"/> policy. The
    /// stream ends when the caller's login expires or a read fails. A client that connects again gets the current value.
    /// </remarks>
    /// <typeparam name="TDocument">The document type.</typeparam>
    /// <param name="group">The group that <see cref="MapDaybook"/> returned.</param>
    /// <param name="pattern">The route, which ends with the document's key: <c>/live/orders/{**key}</c>.</param>
    /// <returns>The endpoint, for conventions such as <c>RequireAuthorization</c>.</returns>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the route does not end with <c>key</c>.</exception>
    public static RouteHandlerBuilder MapWatch<TDocument>(this RouteGroupBuilder group, string pattern)
        where TDocument : class
    {
        if (RoutePatternFactory.Parse(pattern).PathSegments is not [.., { Parts: [RoutePatternParameterPart { Name: "key" }] }])
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"MapWatch<{typeof(TDocument).Name}> cannot tell which document '{pattern}' is about. End the route with /{{**key}}, or " +
                "pass a query.");
        return MapLive<TDocument, TDocument?>(group, pattern, (model, context) => model.WatchAsync(RouteKey.Of(context.Request, "key")));
    }

    /// <summary>Maps an endpoint that sends a query's result as server-sent events: at once, and whenever it has changed.</summary>
    /// <inheritdoc cref="MapWatch{TDocument}(RouteGroupBuilder, string)" path="/remarks"/>
    /// <param name="group">The group that <see cref="MapDaybook"/> returned.</param>
    /// <param name="pattern">The route.</param>
    /// <param name="query">Reads from the read model that it is given, and perhaps others. Only their changes repeat it. An
    /// <see cref="HttpProblemException"/> fails the request, or ends the stream.</param>
    /// <returns>The endpoint, for conventions such as <c>RequireAuthorization</c>.</returns>
    /// <example>
    /// <code>
    /// api.MapWatch("/live/open", (IReadModel&lt;Order> orders, HttpContext http, CancellationToken token) =>
    ///     orders.Query().Where(o => o.IsOpen).PageAsync(20, null, token));
    /// </code>
    /// </example>
    public static RouteHandlerBuilder MapWatch<TDocument, TResult>(
        this RouteGroupBuilder group, string pattern, Func<IReadModel<TDocument>, HttpContext, CancellationToken, ValueTask<TResult>> query)
        where TDocument : class
    {
        ArgumentNullException.ThrowIfNull(query);
        return MapLive<TDocument, TResult>(group, pattern, (model, context) =>
            model.WatchAsync((own, token) => query(own, context, token)));
    }

    private static RouteHandlerBuilder MapLive<TDocument, TResult>(
        RouteGroupBuilder group, string pattern, Func<IReadModel<TDocument>, HttpContext, IAsyncEnumerable<TResult>> watch)
        where TDocument : class
    {
        ArgumentNullException.ThrowIfNull(group);
        var route = group.MapGet(pattern, (Delegate)StartAsync).WithMetadata(new WatchRoute(typeof(TDocument)));
        GatewayCheck.Add(group, route);
        return route.Produces<TResult>(StatusCodes.Status200OK, "text/event-stream").ProducesProblems(400, 429, 503).DescribesRoute();

        Task<IResult> StartAsync(HttpContext context)
        {
            var model = context.RequestServices.GetKeyedService<IReadModel<TDocument>>(ServedBook.OptionsOf(context)?.Book)
                ?? throw new InvalidOperationException($"'{pattern}' watches {typeof(TDocument).Name}, but the book has no read model of " +
                    "that type. Call AddProjection or AddReadModel on its builder.");
            return LiveResult<TResult>.StartAsync(context, watch(model, context));
        }
    }
}

using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Routing;

namespace Daybook.AspNetCore;

/// <summary>Tells a <c>MapCommand</c> route which parts of a request make it the same request.</summary>
public static class RequestIdentityExtensions
{
    /// <summary>A request with the same key, user and text gets the first outcome, even if the lookup now has another result or fails.
    /// </summary>
    /// <param name="route">A <c>MapCommand</c> route with this type of body.</param>
    /// <param name="identify">Returns the parts of the request that are not personal. The book keeps a hash of them for ever.</param>
    public static RouteHandlerBuilder RecognizeRetriesBy<TBody>(
        this RouteHandlerBuilder route, Func<TBody, HttpCommandContext, string> identify)
    {
        ArgumentNullException.ThrowIfNull(route);
        ArgumentNullException.ThrowIfNull(identify);
        route.Add(endpoint =>
        {
            var pattern = (endpoint as RouteEndpointBuilder)?.RoutePattern.RawText;
            if (!endpoint.Metadata.OfType<CommandRoute>().Any(each => each.Body.IsAssignableTo(typeof(TBody))))
                throw new DaybookException(ErrorCode.InvalidArgument,
                    $"The route '{pattern}' is not a MapCommand with a body of type {typeof(TBody).Name}. Correct the " +
                    $"type in {nameof(RecognizeRetriesBy)}, or remove that call.");
            endpoint.Metadata.Add(new RequestIdentity((body, request) => $"{pattern} {identify((TBody)body, request)}"));
        });
        return route;
    }

    /// <summary>The same for a route without a body.</summary>
    /// <param name="route">A <c>MapCommand</c> route.</param>
    /// <param name="identify">Returns the parts of the request that are not personal. The book keeps a hash of them for ever.</param>
    public static RouteHandlerBuilder RecognizeRetriesBy(this RouteHandlerBuilder route, Func<HttpCommandContext, string> identify)
    {
        ArgumentNullException.ThrowIfNull(identify);
        return route.RecognizeRetriesBy<object>((_, request) => identify(request));
    }
}

/// <summary>Marks an endpoint that sends a command.</summary>
internal sealed record CommandRoute(Type Body);

/// <summary>Gives the text that stands for a body and its request.</summary>
internal sealed record RequestIdentity(Func<object, HttpCommandContext, string> Of);

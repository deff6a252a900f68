using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Routing;

namespace Daybook.AspNetCore;

/// <summary>Configures how a <c>MapCommand</c> route recognizes a retried request.</summary>
public static class RequestIdentityExtensions
{
    /// <summary>
    /// Sets which parts of a request are compared to detect a retry. If the idempotency key, the user and the text that your function
    /// returns all match an earlier request, the route returns that request's outcome.
    /// </summary>
    /// <remarks>This holds even if the route's data lookup now fails or returns something else.</remarks>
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

    /// <summary>
    /// Sets which parts of a request without a body are compared to detect a retry. If the idempotency key, the user and the text that your
    /// function returns all match an earlier request, the route returns that request's outcome.
    /// </summary>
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

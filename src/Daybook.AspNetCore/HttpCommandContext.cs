using System.Globalization;
using System.Security.Claims;
using Microsoft.AspNetCore.Http;

namespace Daybook.AspNetCore;

/// <summary>Gives a <c>MapCommand</c> callback the user and the route values of the HTTP request.</summary>
/// <remarks>Nothing here is read from the body or the query string.</remarks>
public sealed class HttpCommandContext
{
    private WatchedHeaders? _watch;

    internal HttpCommandContext(HttpContext httpContext, string? tenant) => (Http, Tenant) = (httpContext, tenant);

    /// <summary>The request's HTTP context. The body has already been read.</summary>
    public HttpContext HttpContext
    {
        get
        {
            _watch ??= new WatchedHeaders(Http);
            return Http;
        }
    }

    /// <summary>The user, who may be anonymous unless the endpoint requires authorization.</summary>
    public ClaimsPrincipal User => HttpContext.User;

    /// <summary>The authenticated user's name identifier claim, or else their <c>sub</c> claim or their name.</summary>
    /// <exception cref="HttpProblemException">401: the user is anonymous, or has none of these claims.</exception>
    public string UserId => Http.User.Identities.Any(each => each.IsAuthenticated) && RequestKey.IdOf(Http.User) is { Length: > 0 } id
        ? id
        : throw new HttpProblemException(StatusCodes.Status401Unauthorized, "Unauthorized",
            "This request needs an authenticated user with an id or a name. Sign in and send it again.");

    /// <summary>The request's tenant from <see cref="DaybookHttpOptions.TenantOf"/>, or null if it has none.</summary>
    public string? Tenant { get; }

    internal HttpContext Http { get; }

    /// <summary>The headers that the application has read; null if it has used neither the whole request nor the claims.</summary>
    internal string[]? EndWatch() => _watch?.End();

    /// <summary>A route value, such as <c>order</c> in <c>/orders/{order}</c>. As in ASP.NET Core, <c>%2F</c> is not decoded.</summary>
    /// <param name="name">The name of the route parameter.</param>
    /// <exception cref="InvalidOperationException">The route has no such value.</exception>
    public string Route(string name) => Http.Request.RouteValues[name] is { } value
        ? Convert.ToString(value, CultureInfo.InvariantCulture)!
        : throw new InvalidOperationException($"The route has no value '{name}'. Add {{{name}}} to its pattern. Read an optional value " +
            "from HttpContext.Request.RouteValues.");

    /// <summary>A route value, parsed with the invariant culture. A time without an offset is UTC.</summary>
    /// <param name="name">The name of the route parameter.</param>
    /// <exception cref="HttpProblemException">400: the value cannot be parsed.</exception>
    /// <exception cref="InvalidOperationException">The route has no such value.</exception>
    public T Route<T>(string name)
        where T : IParsable<T> => TypedText.TryParse<T>(Route(name), out var value)
        ? value
        : throw new HttpProblemException(StatusCodes.Status400BadRequest, "Bad route value",
            $"'{name}' in the path must be a valid {typeof(T).Name}; it was '{Route(name)}'.", name);
}

using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Daybook.AspNetCore;

/// <summary>Encodes and decodes aggregate keys in URL paths, including keys with special characters.</summary>
public static class RouteKey
{
    private const string Slash = "%2F";

    /// <summary>Returns the URL-decoded aggregate key from the end of the request's path.</summary>
    /// <remarks>
    /// ASP.NET Core does not decode <c>%2F</c> in route values, so the paths <c>a%2Fb</c> and <c>a%252Fb</c> give the same value. This
    /// method returns <c>a/b</c> for the first and <c>a%2Fb</c> for the second.
    /// </remarks>
    /// <param name="request">The request.</param>
    /// <param name="parameter">The last parameter of the route, such as <c>key</c> in <c>/orders/{**key}</c>.</param>
    /// <returns>The key; empty if the path has none.</returns>
    public static string Of(HttpRequest request, string parameter)
    {
        ArgumentNullException.ThrowIfNull(request);
        var routed = request.RouteValues[parameter] as string ?? "";
        if (!routed.Contains(Slash, StringComparison.OrdinalIgnoreCase))
            return routed;
        var target = request.HttpContext.Features.Get<IHttpRequestFeature>()?.RawTarget ?? "";
        var sent = Uri.UnescapeDataString(string.Join('/', target.Split('?')[0].Split('/').TakeLast(routed.Count('/') + 1)));
        return WithSlashes(sent) == WithSlashes(routed) ? sent : WithSlashes(routed); // they differ if the path was rewritten
    }

    /// <summary>Escapes an aggregate key for use at the end of a URL path.</summary>
    /// <remarks>
    /// Slashes are escaped only if clients or proxies would otherwise normalize the path, as in <c>a//b</c> or <c>a/../b</c>.
    /// </remarks>
    /// <param name="key">The key. <c>.</c> and <c>..</c> cannot be in a path.</param>
    public static string Escape(string key)
    {
        ArgumentNullException.ThrowIfNull(key);
        var segments = key.Split('/');
        return string.Join(Array.Exists(segments, segment => segment is "" or "." or "..") ? Slash : "/",
            segments.Select(Uri.EscapeDataString));
    }

    private static string WithSlashes(string text) => text.Replace(Slash, "/", StringComparison.OrdinalIgnoreCase);
}

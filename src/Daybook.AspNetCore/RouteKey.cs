using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Daybook.AspNetCore;

/// <summary>Encodes and decodes aggregate keys in URL paths, including keys with special characters.</summary>
public static class RouteKey
{
    private const string Slash = "%2F";

    /// <summary>
    /// The key at the end of the path. ASP.NET decodes everything except <c>%2F</c>, so its route value is the same for a key with an
    /// escaped slash and for one that contains these three characters. This method decodes both correctly.
    /// </summary>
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

    /// <summary>
    /// Escapes a key for use at the end of a URL path. Its slashes are escaped only where clients or proxies would change the path.
    /// </summary>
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

using System.Collections.Frozen;
using System.Security.Cryptography;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Net.Http.Headers;

namespace Daybook.Dashboard.Pages;

/// <summary>The files of the page, which lie in the assembly.</summary>
internal static class PageAssets
{
    private const string Page = "index.html";

    private static readonly FrozenDictionary<string, Asset> s_assets = typeof(PageAssets).Assembly.GetManifestResourceNames()
        .ToFrozenDictionary(name => name, Read);

    /// <summary>Their names.</summary>
    public static IEnumerable<string> Names => s_assets.Keys;

    public static void Map(RouteGroupBuilder group)
    {
        group.MapGet("/", IResult (HttpContext context) => context.Request.Path.Value!.EndsWith('/')
            ? Answer(s_assets[Page])
            // the page names its files and data as seen from there
            : Results.Redirect($"{context.Request.PathBase}{context.Request.Path}/{context.Request.QueryString}"));
        // One route for all files: ASP.NET compiles each route before it answers the first request.
        group.MapGet("assets/{name}", IResult (string name) =>
            s_assets.TryGetValue(name, out var asset) ? Answer(asset) : Results.NotFound());
    }

    private static Cached Answer(Asset asset) => new Cached(Results.Bytes(asset.Content, asset.Type, entityTag: asset.Tag));

    private static Asset Read(string name)
    {
        using var stream = typeof(PageAssets).Assembly.GetManifestResourceStream(name)!;
        var content = new byte[stream.Length];
        stream.ReadExactly(content);
        return new Asset(content, TypeOf(name),
            new EntityTagHeaderValue($"\"{Convert.ToHexStringLower(SHA256.HashData(content).AsSpan(0, 8))}\""));
    }

    private static string TypeOf(string name) => Path.GetExtension(name) switch
    {
        ".html" => "text/html; charset=utf-8",
        ".css" => "text/css; charset=utf-8",
        ".js" => "text/javascript; charset=utf-8",
        var other => throw new InvalidOperationException($"The page has a file '{name}', and no content type for '{other}'."),
    };

    private sealed record Asset(byte[] Content, string Type, EntityTagHeaderValue Tag);

    /// <summary>A browser keeps a file, and asks whether it is still the same.</summary>
    private sealed class Cached(IResult file) : IResult
    {
        public Task ExecuteAsync(HttpContext httpContext)
        {
            httpContext.Response.Headers.CacheControl = "no-cache";
            return file.ExecuteAsync(httpContext);
        }
    }
}

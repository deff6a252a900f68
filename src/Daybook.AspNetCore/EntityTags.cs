using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Primitives;
using Microsoft.Net.Http.Headers;

namespace Daybook.AspNetCore;

/// <summary>
/// Entity tags, and the preconditions of RFC 9110, section 13. A tag begins with the version of the aggregate, which is what commands
/// compare. The tag of a state adds a hash of the body, because the body can change while the version does not. In a tenant's
/// scope a hash of the tenant follows the version, because other tenants have the same addresses and versions.
/// </summary>
internal static class EntityTags
{
    /// <summary>The tag in the response to a command.</summary>
    public static string Of(HttpContext context, StreamVersion version) => $"\"{version}{TenantPartOf(context)}\"";

    /// <summary>The tag of a state.</summary>
    public static string Of(HttpContext context, StreamVersion version, ReadOnlySpan<byte> body) =>
        $"\"{version}{TenantPartOf(context)}-{Hash(body)}\"";

    /// <summary>The tag that a client makes of a version. It is accepted in every scope.</summary>
    public static string OfVersion(StreamVersion version) => $"\"{version}\"";

    /// <summary>The versions at which the preconditions of a command hold.</summary>
    /// <exception cref="HttpProblemException">400: a header is malformed.</exception>
    public static ExpectedVersion ExpectedBy(HttpContext context)
    {
        var (headers, tenant) = (context.Request.Headers, TenantPartOf(context));
        if (headers.IfMatch.Count + headers.IfNoneMatch.Count == 0)
            return ExpectedVersion.Any;
        var (match, noneMatch) = (Parse(HeaderNames.IfMatch, headers.IfMatch), Parse(HeaderNames.IfNoneMatch, headers.IfNoneMatch));
        var allowed = match.Count == 0 || HasAny(match) ? null : VersionsOf(match.Where(tag => !tag.IsWeak), tenant);
        var excluded = VersionsOf(noneMatch, tenant);
        if (HasAny(match))
            excluded.Add(0);
        if (HasAny(noneMatch))
            (allowed ??= [0]).IntersectWith([0]);
        return CommandGateway.Expect(allowed, excluded);
    }

    /// <summary>Whether <c>If-Match</c> of a read is absent or matches. The comparison is strong.</summary>
    /// <exception cref="HttpProblemException">400: the header is malformed.</exception>
    public static bool Allows(IHeaderDictionary headers, params string[] tags) =>
        Parse(HeaderNames.IfMatch, headers.IfMatch) is var match
        && (match.Count == 0 || HasAny(match) || match.Any(given => !given.IsWeak && tags.Contains(given.Tag.Value)));

    /// <summary>Whether the client has the body already (<c>If-None-Match</c>). The comparison is weak.</summary>
    public static bool IsKnown(HttpRequest request, params string[] tags) =>
        request.GetTypedHeaders().IfNoneMatch is var known && (HasAny(known) || known.Any(given => tags.Contains(given.Tag.Value)));

    /// <summary>What to add to the error if a proxy has weakened the client's tag; usually empty.</summary>
    public static string AdviceOn(IHeaderDictionary headers) => headers.IfMatch.ToString().Contains("W/\"", StringComparison.Ordinal)
        ? " A weak tag never matches in 'If-Match'; send it without 'W/'."
        : "";

    private static string TenantPartOf(HttpContext context) =>
        ServedBook.ScopeOf(context) is { } tenant ? $"-t{Hash(Encoding.UTF8.GetBytes(tenant))}" : "";

    private static string Hash(ReadOnlySpan<byte> bytes) => Convert.ToHexStringLower(SHA256.HashData(bytes).AsSpan(0, 8));

    private static bool HasAny(IList<EntityTagHeaderValue> tags) => tags.Contains(EntityTagHeaderValue.Any);

    /// <summary>A version without quotes is accepted, too.</summary>
    private static IList<EntityTagHeaderValue> Parse(string header, StringValues values) => values.ToString() switch
    {
        "" => [],
        var text when text.All(char.IsAsciiDigit) => [new EntityTagHeaderValue($"\"{text}\"")],
        var text => EntityTagHeaderValue.TryParseStrictList([text], out var tags) ? tags
            : throw CommandHeaders.Malformed(header, "* or a list of entity tags, such as \"7\"", text),
    };

    /// <summary>Tags of other origins or scopes have no version, and match nothing.</summary>
    private static SortedSet<long> VersionsOf(IEnumerable<EntityTagHeaderValue> tags, string tenant)
    {
        var versions = new SortedSet<long>();
        foreach (var tag in tags)
        {
            var parts = tag.Tag.ToString().Trim('"').Split('-');
            var isOfScope = parts.Length == 1 || tenant == (parts[1] is ['t', ..] ? $"-{parts[1]}" : "");
            if (isOfScope && long.TryParse(parts[0], NumberStyles.None, CultureInfo.InvariantCulture, out var version))
                versions.Add(Math.Min(version, long.MaxValue - 1));
        }
        return versions;
    }
}

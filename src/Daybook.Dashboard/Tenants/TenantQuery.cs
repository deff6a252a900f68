using System.Collections.Frozen;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Daybook.Dashboard.Tenants;

/// <summary>Runs one query within a <see cref="TenantLimit"/>. A query without a rule here is refused.</summary>
/// <param name="limit">The tenant.</param>
/// <param name="route">The query's route template.</param>
/// <param name="argument">Looks up an argument of the request.</param>
/// <param name="run">Runs the query with a route and arguments, for the whole book.</param>
internal sealed class TenantQuery(
    TenantLimit limit, string route, Func<string, string?> argument, Func<string, Func<string, string?>, Task<byte[]>> run)
{
    private const string OutcomeRoute = "api/outcomes/{id:guid}";
    private const int MaxDepth = 1000;

    private static readonly JsonSerializerOptions s_deep = new() { MaxDepth = MaxDepth };

    private static readonly FrozenDictionary<string, Func<TenantQuery, Task<byte[]>>> s_rules = Rules(
        // The pages that show these say that they cover all tenants.
        (query => query.RunAsync(),
        [
            "api/overview", "api/projections", "api/pauses", "api/jobs", "api/memory", "api/parts", "api/partitions",
            "api/partitions/{partition:int}", "api/ledgers", "api/ledgers/{partition:int}", "api/categories", "api/removals",
            "api/removal-mark", "api/upgrade", "api/side-effects", "api/rewinds",
        ]),
        (query => query.RefuseAsync(), ["api/export", "api/export/{partition:int}", "api/transactions"]),
        (query => query.OfStreamsAsync("stream"), ["api/events", "api/state", "api/records", "api/version", "api/deletion"]),
        (query => query.OfStreamsAsync("streams"), ["api/as-of"]),
        (query => query.WithTenantAsync(),
            ["api/streams", "api/document", "api/keys", "api/timeline", "api/rejections", "api/rejections/{partition:int}"]),
        (query => query.FilterAsync(report => report, StreamOwner), ["api/dead-letters"]),
        (query => query.FilterAsync(report => report["events"]!, StreamOwner), ["api/records/{partition:int}"]),
        (query => query.FilterAsync(report => report, tenant => (string?)tenant["name"]), ["api/tenants"]),
        (query => query.OutcomeAsync(), [OutcomeRoute]),
        (query => query.TrailAsync(), ["api/commands/{id:guid}"]));

    public static bool HasRule(string route) => s_rules.ContainsKey(route);

    public Task<byte[]> RespondAsync()
    {
        if (argument("tenant") is { Length: > 0 } named)
            limit.RequireTenant(named);
        return s_rules[route](this);
    }

    private static FrozenDictionary<string, Func<TenantQuery, Task<byte[]>>> Rules(
        params (Func<TenantQuery, Task<byte[]>> Rule, string[] Routes)[] groups) =>
        groups.SelectMany(group => group.Routes.Select(each => KeyValuePair.Create(each, group.Rule))).ToFrozenDictionary();

    private static JsonNode Parse(byte[] report) => JsonNode.Parse(report, documentOptions: new() { MaxDepth = MaxDepth })!;

    private static byte[] BytesOf(JsonNode report) => Encoding.UTF8.GetBytes(report.ToJsonString(s_deep));

    private static string? StreamOwner(JsonNode item) => TenantLimit.TenantOf((string?)item["stream"]);

    /// <summary>A command that was sent for a tenant is that tenant's, even if its streams are in no scope.</summary>
    private static string? EventOwner(JsonNode? recorded) => StreamOwner(recorded!) ?? (string?)recorded!["tenant"];

    private Task<byte[]> RunAsync() => run(route, argument);

    private Task<byte[]> RefuseAsync() => throw limit.RefusalOfAll();

    private Task<byte[]> OfStreamsAsync(string parameter)
    {
        var names = argument(parameter) ?? "";
        Array.ForEach(names.Split('\n', StringSplitOptions.RemoveEmptyEntries), limit.RequireStream);
        return RunAsync();
    }

    /// <summary>For a query that limits itself to its argument <c>tenant</c>, and takes that tenant's plain keys.</summary>
    private Task<byte[]> WithTenantAsync()
    {
        if (argument("stream") is { } stream && TenantLimit.TenantOf(stream) is not null)
            limit.RequireStream(stream);
        return run(route, name => name == "tenant" ? limit.Name : argument(name));
    }

    private async Task<byte[]> FilterAsync(Func<JsonNode, JsonNode> listIn, Func<JsonNode, string?> ownerOf)
    {
        var report = Parse(await RunAsync().ConfigureAwait(false));
        listIn(report).AsArray().RemoveAll(item => ownerOf(item!) != limit.Name);
        return BytesOf(report);
    }

    private async Task<byte[]> OutcomeAsync()
    {
        var report = await run(OutcomeRoute, argument).ConfigureAwait(false);
        var command = Parse(report);
        if ((string?)command["outcome"] == "unknown")
            return report;
        var owners = (command["aggregates"]?.AsArray() ?? []).Select(stream => TenantLimit.TenantOf((string?)stream)).OfType<string?>();
        foreach (var owner in owners.DefaultIfEmpty((string?)command["tenant"]))
            limit.RequireOwner("This command", owner);
        return report;
    }

    /// <summary>The book may have forgotten the command, so its events are checked too. Effects in other tenants are left out.</summary>
    private async Task<byte[]> TrailAsync()
    {
        await OutcomeAsync().ConfigureAwait(false);
        var trail = Parse(await RunAsync().ConfigureAwait(false));
        var commands = trail["commands"]!.AsArray();
        if (commands.Count > 0)
            limit.RequireOwner("This command", EventOwner(commands[0]!["events"]![0]));
        foreach (var command in commands)
            command!["events"]!.AsArray().RemoveAll(recorded => EventOwner(recorded) != limit.Name);
        commands.RemoveAll(command => command!["events"]!.AsArray().Count == 0);
        return BytesOf(trail);
    }
}

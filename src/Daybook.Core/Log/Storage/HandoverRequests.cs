using System.Text.Json;
using System.Text.Json.Serialization;
using Daybook.Coordination;

namespace Daybook.Core.Log;

/// <summary>What a node lacks, from the least serious to the most. The numbers are stored, and sent between processes.</summary>
internal enum Impairment
{
    None = 0,

    /// <summary>It can decide commands, but lacks its read models or the store of a feature, or one of its jobs keeps failing.</summary>
    ReadModels = 1,

    Ledgers = 2,

    /// <summary>It does not support the book's level or plugins, or one of its consumers can never run.</summary>
    Program = 3,

    Coordinator = 4,
}

/// <summary>A node's request that another one serves in its place.</summary>
/// <param name="Id">New for each request, so that an offer proves that its sender ran after the request was made.</param>
/// <param name="Node">The node's name, as the other nodes know it.</param>
/// <param name="Impairment">What it lacks.</param>
/// <param name="Unreachable">Some of the nodes that it cannot reach.</param>
/// <param name="Silent">How many nodes do not respond to it.</param>
/// <param name="OfferedBy">A node that has since proved to be better off; null if none has.</param>
internal sealed record HandoverRequest(
    Guid Id, string Node, Impairment Impairment, IReadOnlyList<string> Unreachable, int Silent, string? OfferedBy = null)
{
    /// <summary>Whether its store may only be slow. That may be so for everybody, so only a node with quick responses offers.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsSlow { get; init; }

    /// <summary>The work that keeps failing there; null if none does. It is written from level 0.5.0 on.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Failing { get; init; }

    /// <summary>The dependencies that failed its probe; null unless several did. It is written from level 0.5.0 on.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Lacking { get; init; }
}

/// <summary>The record of the requests. They are repeated while they matter, so a damaged record counts as empty.</summary>
internal sealed class HandoverRequests(ICoordinator coordinator)
{
    public const int MostUnreachable = 8;
    public const int MostFailing = 4;

    /// <summary>A node that is killed leaves its request behind, so the oldest are dropped.</summary>
    private const int MostRequests = 48;

    public async Task<HandoverRequest[]> ReadAsync(CancellationToken cancellationToken) =>
        Parse(await coordinator.ReadAsync(BookKeys.Handovers, cancellationToken).ConfigureAwait(false));

    /// <summary>Removes a request if it is there, and adds another unless that is null.</summary>
    public Task ReplaceAsync(Guid? former, HandoverRequest? request, CancellationToken cancellationToken) =>
        ChangeAsync(all => all.Where(each => each.Id != former).Concat(request is null ? [] : [request]), cancellationToken);

    public Task OfferAsync(IReadOnlyCollection<Guid> requests, string node, CancellationToken cancellationToken) => ChangeAsync(
        all => all.Select(each => each.OfferedBy is null && requests.Contains(each.Id) ? each with { OfferedBy = node } : each),
        cancellationToken);

    /// <summary>Writes the record unchanged, to show that this node may write.</summary>
    public Task RewriteAsync(CancellationToken cancellationToken) => ChangeAsync(null, cancellationToken);

    private static HandoverRequest[] Parse(CoordinationRecord? record)
    {
        try
        {
            var stored = record is null ? null : JsonSerializer.Deserialize(record.Value.Span, HandoverJson.Default.Requests);
            return Array.FindAll(stored ?? [], each => each is { Node: not null, Unreachable: not null });
        }
        catch (JsonException)
        {
            return [];
        }
    }

    private async Task ChangeAsync(Func<HandoverRequest[], IEnumerable<HandoverRequest>>? change, CancellationToken cancellationToken)
    {
        while (true)
        {
            var record = await coordinator.ReadAsync(BookKeys.Handovers, cancellationToken).ConfigureAwait(false);
            var before = Parse(record);
            var after = (change?.Invoke(before) ?? before).TakeLast(MostRequests).ToArray();
            if (change is not null && Enumerable.SequenceEqual(before, after))
                return;
            var bytes = JsonSerializer.SerializeToUtf8Bytes(after, HandoverJson.Default.Requests);
            if (await coordinator.TryPutAsync(BookKeys.Handovers, bytes, record?.Version, cancellationToken).ConfigureAwait(false)
                is not null)
                return;
        }
    }
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(HandoverRequest[]), TypeInfoPropertyName = "Requests")]
internal sealed partial class HandoverJson : JsonSerializerContext;

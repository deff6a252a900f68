using System.Text.Json;
using System.Text.Json.Serialization;
using Daybook.Coordination;
using Daybook.Projections;

namespace Daybook.Core.Log;

/// <summary>
/// The coordination record that lists the read models that lack deleted events of one partition. It exists only once there is one. Layout
/// in docs/internals/journal-format.md.
/// </summary>
internal sealed class IncompleteRecord(ICoordinator coordinator, PartitionId partition)
{
    private const int NewestFormat = 1;

    /// <summary>How many versions of one projection are kept, so that the record does not grow with every release.</summary>
    private const int MaxVersions = 8;

    private readonly string _key = BookKeys.IncompleteOf(partition);

    /// <summary>The record of partition 0. It has what concerns a whole build, whichever partition leads that.</summary>
    public IncompleteRecord OfWholeBuilds => new(coordinator, default);

    /// <exception cref="DaybookException">The record cannot be read, is damaged, or has a later format.</exception>
    public async ValueTask<IncompleteVersion> ReadAsync(ProjectionId projection, CancellationToken cancellationToken) =>
        Find(Parse(await coordinator.ReadAsync(_key, cancellationToken).ConfigureAwait(false)), projection);

    /// <summary>Records that a build has passed over deleted events.</summary>
    public ValueTask<IncompleteVersion> MarkAsync(ProjectionId projection, int build, CancellationToken cancellationToken) =>
        ChangeAsync(projection, found => found.Includes(build) ? found : found with { FirstBuild = build }, cancellationToken);

    /// <summary>Records that a version may lack deleted events.</summary>
    public ValueTask<IncompleteVersion> AcceptAsync(ProjectionId projection, CancellationToken cancellationToken) =>
        ChangeAsync(projection, found => found with { Accepted = true }, cancellationToken);

    /// <summary>Records that the documents of a build do not match a position, until it has reloaded them and stored a later one.</summary>
    public ValueTask<IncompleteVersion> MarkReloadAsync(
        ProjectionId projection, int build, JournalOffset sum, CancellationToken cancellationToken) => ChangeAsync(
        projection,
        found => found with
        {
            FirstBuild = found.FirstBuild == build ? null : found.FirstBuild,
            Reloads = new Dictionary<int, long>(found.Reloads ?? []) { [build] = sum.Value },
        },
        cancellationToken);

    /// <summary>Records that a build may lack its order. Only from level 0.6.0 on.</summary>
    public ValueTask<IncompleteVersion> AcceptOrderAsync(ProjectionId projection, int build, CancellationToken cancellationToken) =>
        ChangeAsync(projection, found => found with { UnorderedBuild = build }, cancellationToken);

    private async ValueTask<IncompleteVersion> ChangeAsync(
        ProjectionId projection, Func<IncompleteVersion, IncompleteVersion> change, CancellationToken cancellationToken)
    {
        while (true)
        {
            var record = await coordinator.ReadAsync(_key, cancellationToken).ConfigureAwait(false);
            var all = Parse(record);
            var before = Find(all, projection);
            var after = change(before);
            if (after == before)
                return after;
            var kept = all.Where(each => each != before).Append(after).GroupBy(each => each.Name)
                .SelectMany(versions => versions.TakeLast(MaxVersions));
            var bytes = JsonSerializer.SerializeToUtf8Bytes(new(NewestFormat, [.. kept]), IncompleteJson.Default.IncompleteVersions);
            if (await coordinator.TryWriteAsync(_key, bytes, record?.Version, cancellationToken).ConfigureAwait(false) is not null)
                return after;
        }
    }

    private static IncompleteVersion Find(IReadOnlyList<IncompleteVersion> all, ProjectionId projection) =>
        all.FirstOrDefault(each => each.Name == projection.Name && each.Version == projection.Version)
        ?? new(projection.Name, projection.Version);

    private static IReadOnlyList<IncompleteVersion> Parse(CoordinationRecord? record) => record is null ? []
        : VersionedRecord.Parse(record.Key, record.Value.Span, NewestFormat, IncompleteJson.Default.IncompleteVersions) is
            { Format: NewestFormat, Projections: { } all } && all.All(each => each is { Name: not null })
            ? all
            : throw VersionedRecord.Damaged(record.Key, "It lists no projections.");
}

/// <summary>What the book knows about the deleted events of one version of a projection.</summary>
internal sealed record IncompleteVersion(string Name, int Version)
{
    /// <summary>The first build that lacks events; null for none. Deleted events never return, so later builds lack them too.</summary>
    public int? FirstBuild { get; init; }

    /// <summary>Whether an operator has accepted that the version lacks events.</summary>
    public bool Accepted { get; init; }

    /// <summary>The build that an operator has accepted without its order; null for none.</summary>
    public int? UnorderedBuild { get; init; }

    /// <summary>For each build of a read model of states, the sum of the checkpoints at which it last began a reload.</summary>
    public Dictionary<int, long>? Reloads { get; init; }

    public bool Includes(int build) => build >= FirstBuild;
}

/// <summary>The content of an <see cref="IncompleteRecord"/>.</summary>
internal sealed record IncompleteVersions(int Format, IReadOnlyList<IncompleteVersion> Projections);

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault)]
[JsonSerializable(typeof(IncompleteVersions))]
internal sealed partial class IncompleteJson : JsonSerializerContext;

using System.Text.Json;
using System.Text.Json.Serialization;
using Daybook.Coordination;

namespace Daybook.Core.Log;

/// <summary>
/// One version of the coordination record that has the <see cref="BuildLead"/> of each projection. Entries are only added. The layout is in
/// docs/internals/journal-format.md.
/// </summary>
internal sealed class LeadsRecord
{
    private const int NewestFormat = 1;

    private readonly ICoordinator _coordinator;
    private readonly IReadOnlyList<StoredLead> _entries;
    private readonly long? _version;

    private LeadsRecord(ICoordinator coordinator, IReadOnlyList<StoredLead> entries, long? version)
    {
        _coordinator = coordinator;
        _entries = entries;
        _version = version;
        Leads = entries.ToDictionary(each => each.Name, each => new BuildLead(new(each.Partition), new(each.Above), each.Shift));
    }

    /// <summary>The leads by the name of their projection.</summary>
    public IReadOnlyDictionary<string, BuildLead> Leads { get; }

    /// <exception cref="DaybookException">The record cannot be read, is damaged, or has a later format.</exception>
    public static async ValueTask<LeadsRecord> ReadAsync(ICoordinator coordinator, int partitions, CancellationToken cancellationToken)
    {
        var record = await coordinator.ReadAsync(BookKeys.Leads, cancellationToken).ConfigureAwait(false);
        return new(coordinator, record is null ? [] : Parse(record.Value.Span, partitions), record?.Version);
    }

    /// <summary>Adds a lead. Call it only after reading that the book has level 0.6.0: an owner of partition 0 that is later than the
    /// epoch which this reads then finds that level too, and does not claim with its own epoch.</summary>
    /// <returns>The new version; null if another process has changed the record first.</returns>
    public async ValueTask<LeadsRecord?> TryAddAsync(string projection, PartitionId partition, CancellationToken cancellationToken)
    {
        var own = await EpochOfAsync(partition, cancellationToken).ConfigureAwait(false);
        var first = await EpochOfAsync(BuildLead.Default.Partition, cancellationToken).ConfigureAwait(false);
        var lead = BuildLead.After(partition, own, first);
        StoredLead[] entries = [.. _entries, new(projection, partition.Value, lead.Above.Value, lead.Shift)];
        var bytes = JsonSerializer.SerializeToUtf8Bytes(new(NewestFormat, entries), LeadsJson.Default.StoredLeads);
        var version = await _coordinator.TryWriteAsync(BookKeys.Leads, bytes, _version, cancellationToken).ConfigureAwait(false);
        return version is null ? null : new(_coordinator, entries, version);
    }

    /// <exception cref="DaybookException">The bytes are damaged, or have a later format.</exception>
    public static IReadOnlyList<StoredLead> Parse(ReadOnlySpan<byte> bytes, int partitions)
    {
        if (VersionedRecord.Parse(BookKeys.Leads, bytes, NewestFormat, LeadsJson.Default.StoredLeads) is not
            { Format: NewestFormat, Projections: { } entries })
            throw VersionedRecord.Damaged(BookKeys.Leads, "It lists no projections.");
        var areValid = entries.All(each => each is { Name: not null, Partition: >= 0, Above: >= 0, Shift: >= 0 and < long.MaxValue / 2 }
            && each.Partition < partitions);
        return areValid && entries.DistinctBy(each => each.Name).Count() == entries.Count
            ? entries
            : throw VersionedRecord.Damaged(BookKeys.Leads, "An entry is repeated, or does not fit the book.");
    }

    private async ValueTask<Epoch> EpochOfAsync(PartitionId partition, CancellationToken cancellationToken) =>
        await _coordinator.ReadAsync(BookKeys.Manifest(partition), cancellationToken).ConfigureAwait(false) is { } manifest
            ? JournalManifest.Parse(manifest.Key, manifest.Value.Span).Epoch
            : default;
}

/// <summary>The stored form of a <see cref="BuildLead"/>, with the name of its projection.</summary>
internal sealed record StoredLead(string Name, int Partition, long Above, long Shift);

/// <summary>The content of a <see cref="LeadsRecord"/>.</summary>
internal sealed record StoredLeads(int Format, IReadOnlyList<StoredLead> Projections);

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(StoredLeads))]
internal sealed partial class LeadsJson : JsonSerializerContext;

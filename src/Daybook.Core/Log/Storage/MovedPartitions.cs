using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Serialization;
using Daybook.Coordination;

namespace Daybook.Core.Log;

/// <summary>
/// The partitions that operators have moved, each with the address of its silo. They are in a record of the book, which every silo reads
/// again about once a second. Silos that have read different ones move a partition to and fro for that long;
/// its lease decides who owns it meanwhile.
/// </summary>
/// <param name="coordinator">Has the record; null while the store of the book is not open.</param>
internal sealed class MovedPartitions(Func<ICoordinator?> coordinator)
{
    private const string Key = BookKeys.Placements;

    /// <summary>The address that each moved partition was moved to, as last read.</summary>
    public ImmutableSortedDictionary<int, string> Now { get; private set; } = ImmutableSortedDictionary<int, string>.Empty;

    /// <summary>Null unless the record is damaged. <see cref="Now"/> then stays as it was, so partitions are still placed.</summary>
    public DaybookException? Damage { get; private set; }

    public async ValueTask RefreshAsync(CancellationToken cancellationToken)
    {
        if (coordinator() is { } opened)
            Take(await opened.ReadAsync(Key, cancellationToken).ConfigureAwait(false));
    }

    /// <summary>Moves a partition. Forgets the others that were moved to silos which are no longer there, and replaces a
    /// damaged record.</summary>
    /// <param name="partition">The partition.</param>
    /// <param name="to">The address of its new silo.</param>
    /// <param name="silos">The addresses of the active silos.</param>
    public async ValueTask MoveAsync(PartitionId partition, string to, IEnumerable<string> silos)
    {
        var opened = coordinator()
            ?? throw new DaybookException(ErrorCode.Unavailable, "The store of the book is not open on that silo yet; nothing was moved.");
        var present = silos.ToHashSet();
        while (true)
        {
            var record = await opened.ReadAsync(Key).ConfigureAwait(false);
            var moved = (TryRead(record)?.Where(each => present.Contains(each.Value)) ?? []).ToImmutableSortedDictionary()
                .SetItem(partition.Value, to);
            var bytes = JsonSerializer.SerializeToUtf8Bytes(moved, MovedJson.Default.Addresses);
            if (await opened.TryPutAsync(Key, bytes, record?.Version, default).ConfigureAwait(false) is { } written)
            {
                Take(written);
                return;
            }
        }
    }

    private void Take(CoordinationRecord? record)
    {
        var moved = TryRead(record);
        Damage = moved is not null ? null : new DaybookException(ErrorCode.Corrupted,
            $"The coordination record '{Key}', which lists the partitions that were moved, is damaged. Move a partition to replace it.");
        if (moved is not null && !moved.SequenceEqual(Now))
            Now = moved;
    }

    /// <returns>Null for a damaged record.</returns>
    private static ImmutableSortedDictionary<int, string>? TryRead(CoordinationRecord? record)
    {
        try
        {
            var moved = record is null ? ImmutableSortedDictionary<int, string>.Empty
                : JsonSerializer.Deserialize(record.Value.Span, MovedJson.Default.Addresses);
            return moved is not null && moved.All(each => each is { Key: >= 0, Value: not null }) ? moved : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }
}

[JsonSerializable(typeof(ImmutableSortedDictionary<int, string>), TypeInfoPropertyName = "Addresses")]
internal sealed partial class MovedJson : JsonSerializerContext;

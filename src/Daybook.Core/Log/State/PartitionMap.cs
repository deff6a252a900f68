using System.Globalization;
using System.Text;
using Daybook.Core.Model;

namespace Daybook.Core.Log;

/// <summary>Finds a stream's partition from a hash of its name, or of its group's name. A book never changes its map.</summary>
/// <param name="count">The number of partitions.</param>
/// <param name="rule">Which streams form groups; null for none.</param>
internal sealed class PartitionMap(int count, PlacementRule? rule = null)
{
    private StreamId[]? _ownStreams;

    public int Count { get; } = count;

    public PlacementRule Rule { get; } = rule ?? PlacementRule.Spread;

    public IEnumerable<PartitionId> All => Enumerable.Range(0, Count).Select(number => new PartitionId(number));

    public static PartitionMap For(DaybookOptions options) => new(options.Partitions, options.Placement);

    public PartitionId Of(StreamId stream) => Of(HashOf(stream));

    /// <summary>The same for a stream's name in UTF-8.</summary>
    public PartitionId Of(ReadOnlySpan<byte> stream) =>
        Of(Rule.IsSpread ? Hash(stream) : Hash(Rule.HashedPartOf(Encoding.UTF8.GetString(stream))));

    /// <summary>The partition of the streams with a <see cref="HashOf"/>.</summary>
    public PartitionId Of(uint hash) => new((int)((hash * (ulong)Count) >> 32));

    /// <summary>The hash that places a stream. It depends on the rule, but not on the number of partitions.</summary>
    public uint HashOf(StreamId stream) => Hash(Rule.HashedPartOf(stream.Value));

    /// <summary>The only partition with streams of a tenant and a key prefix; null if they may be in several.</summary>
    /// <param name="scope">The tenant, if any.</param>
    /// <param name="group">The key prefix within that scope; null for all keys.</param>
    public PartitionId? OfGroup(TenantScope scope, string? group = null) =>
        scope.Tenant is { } tenant && Rule.GroupsTenant(tenant) ? Of(Hash(scope.Prefix))
        : group is not null && Rule.Separator is not null ? Of(Hash(scope.Prefix + group))
        : null;

    /// <summary>The partitions that may have streams whose names start with a text.</summary>
    public IEnumerable<PartitionId> WithPrefix(string prefix)
    {
        const char AnyRest = '\0'; // no name has it, so it is hashed only if the group's name does not end within the prefix
        var hashed = Rule.HashedPartOf(prefix + AnyRest);
        return hashed.Contains(AnyRest) || prefix.Length > StreamId.MaxLength ? All : [Of(Hash(hashed))];
    }

    /// <summary>The partitions of another map that may have streams of one of this map's. Under the same rule, each partition has a range
    /// of the same hashes.</summary>
    public IEnumerable<PartitionId> Overlapping(PartitionId partition, PartitionMap other)
    {
        if (!Rule.Equals(other.Rule))
            return other.All;
        var (first, last) = (other.Of((uint)FirstHashOf(partition.Value)), other.Of((uint)(FirstHashOf(partition.Value + 1) - 1)));
        return other.All.Take(first.Value..(last.Value + 1));
    }

    /// <summary>The stream in which a partition records what belongs to no aggregate, such as the ends of timers. It is the same under
    /// every rule.</summary>
    public StreamId OwnStreamOf(PartitionId partition) => (_ownStreams ??= FindOwnStreams())[partition.Value];

    /// <summary>Whether a name in UTF-8 is that of a partition's own stream.</summary>
    public static bool IsOwnStream(ReadOnlySpan<byte> stream) => stream.StartsWith("daybook.timers/"u8);

    private static uint Hash(ReadOnlySpan<char> text)
    {
        Span<byte> utf8 = stackalloc byte[text.Length * 3];
        return Hash(utf8[..Encoding.UTF8.GetBytes(text, utf8)]);
    }

    private static uint Hash(ReadOnlySpan<byte> utf8) =>
        Crc32C.Compute(utf8) * 0x9E3779B1u; // CRC bits are linear in the input; multiplying spreads them before the high bits choose

    /// <summary>The first of the numbered names that falls into each partition. A search for each would take quadratic time.</summary>
    private StreamId[] FindOwnStreams() => [.. Enumerable.Range(0, int.MaxValue)
        .Select(i => new StreamId(string.Create(CultureInfo.InvariantCulture, $"daybook.timers/{i}")))
        .DistinctBy(stream => Of(stream)).Take(Count).OrderBy(stream => Of(stream))];

    private ulong FirstHashOf(int partition) => (((ulong)partition << 32) + (ulong)Count - 1) / (ulong)Count;
}

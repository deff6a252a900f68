using System.Globalization;
using System.Text;

namespace Daybook.Core.Log;

/// <summary>Which partition a stream lives in: a hash of its name, the same for ever.
/// The number of partitions is fixed when a book is made.</summary>
/// <param name="count">The number of partitions.</param>
internal sealed class PartitionMap(int count)
{
    private StreamId[]? _ownStreams;

    public int Count { get; } = count;

    public PartitionId Of(StreamId stream)
    {
        Span<byte> utf8 = stackalloc byte[stream.Value.Length * 3];
        return Of(utf8[..Encoding.UTF8.GetBytes(stream.Value, utf8)]);
    }

    /// <summary>The same for a stream's name in UTF-8.</summary>
    public PartitionId Of(ReadOnlySpan<byte> stream) => Of(HashOf(stream));

    /// <summary>The partition of the streams with a <see cref="HashOf"/>.</summary>
    public PartitionId Of(uint hash) => new((int)((hash * (ulong)Count) >> 32));

    /// <summary>The hash of a stream's name in UTF-8, which does not depend on the number of partitions.</summary>
    public static uint HashOf(ReadOnlySpan<byte> stream) =>
        Crc32C.Compute(stream) * 0x9E3779B1u; // CRC bits are linear in the input; multiplying spreads them before the high bits choose

    /// <summary>The partitions of a map that may have streams of a partition of this one: each has a stretch of the hashes.</summary>
    public IEnumerable<PartitionId> Overlapping(PartitionId partition, PartitionMap other)
    {
        var (first, next) = (FirstHashOf(partition.Value), FirstHashOf(partition.Value + 1));
        for (var found = other.Of((uint)first); found <= other.Of((uint)(next - 1)); found = new PartitionId(found.Value + 1))
            yield return found;
    }

    /// <summary>The stream in which a partition records what belongs to no aggregate, such as the ends of timers.</summary>
    public StreamId OwnStreamOf(PartitionId partition) => (_ownStreams ??= FindOwnStreams())[partition.Value];

    /// <summary>Whether a name in UTF-8 is that of a partition's own stream.</summary>
    public static bool IsOwnStream(ReadOnlySpan<byte> stream) => stream.StartsWith("daybook.timers/"u8);

    /// <summary>The first of the numbered names that falls into each partition. A search for each would take quadratic time.</summary>
    private StreamId[] FindOwnStreams() => [.. Enumerable.Range(0, int.MaxValue)
        .Select(i => new StreamId(string.Create(CultureInfo.InvariantCulture, $"daybook.timers/{i}")))
        .DistinctBy(stream => Of(stream)).Take(Count).OrderBy(stream => Of(stream))];

    private ulong FirstHashOf(int partition) => (((ulong)partition << 32) + (ulong)Count - 1) / (ulong)Count;
}

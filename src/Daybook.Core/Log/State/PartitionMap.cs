using System.Text;

namespace Daybook.Core.Log;

/// <summary>Which partition a stream lives in: a hash of its name, the same for ever.
/// The number of partitions is fixed when a book is made.</summary>
/// <param name="Count">The number of partitions.</param>
internal readonly record struct PartitionMap(int Count)
{
    public PartitionId Of(StreamId stream)
    {
        Span<byte> utf8 = stackalloc byte[stream.Value.Length * 3];
        return Of(utf8[..Encoding.UTF8.GetBytes(stream.Value, utf8)]);
    }

    /// <summary>The same for a stream's name in UTF-8.</summary>
    public PartitionId Of(ReadOnlySpan<byte> stream) =>
        Of(Crc32C.Compute(stream) * 0x9E3779B1u); // CRC bits are linear in the input; multiplying spreads them before the high bits choose

    /// <summary>The partitions of a map that may have streams of a partition of this one: each has a stretch of the hashes.</summary>
    public IEnumerable<PartitionId> Overlapping(PartitionId partition, PartitionMap other)
    {
        var (first, next) = (FirstHashOf(partition.Value), FirstHashOf(partition.Value + 1));
        for (var found = other.Of((uint)first); found <= other.Of((uint)(next - 1)); found = new PartitionId(found.Value + 1))
            yield return found;
    }

    private PartitionId Of(uint hash) => new((int)((hash * (ulong)Count) >> 32));

    private ulong FirstHashOf(int partition) => (((ulong)partition << 32) + (ulong)Count - 1) / (ulong)Count;
}

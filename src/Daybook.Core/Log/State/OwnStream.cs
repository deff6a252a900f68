using System.Collections.Concurrent;
using System.Globalization;

namespace Daybook.Core.Log;

/// <summary>The stream in which a partition records what belongs to no aggregate, such as the ends of timers.</summary>
internal static class OwnStream
{
    private const string Prefix = "daybook.timers/";

    /// <summary>One search finds the names of all partitions; a search for each would take quadratic time.</summary>
    private static readonly ConcurrentDictionary<PartitionMap, StreamId[]> s_names = new();

    /// <summary>The first of the names that falls into the partition.</summary>
    public static StreamId In(PartitionId partition, PartitionMap map) => s_names.GetOrAdd(map, Search)[partition.Value];

    /// <summary>Whether a name in UTF-8 is that of such a stream.</summary>
    public static bool Is(ReadOnlySpan<byte> stream) => stream.StartsWith("daybook.timers/"u8);

    private static StreamId[] Search(PartitionMap map) => [.. Enumerable.Range(0, int.MaxValue)
        .Select(i => new StreamId(string.Create(CultureInfo.InvariantCulture, $"{Prefix}{i}")))
        .DistinctBy(stream => map.Of(stream)).Take(map.Count).OrderBy(stream => map.Of(stream))];
}

using System.Globalization;

namespace Bank.Cluster;

/// <summary>The partitions that a silo owns with their epochs, as a line of its output: <c>owns 0:1 3:2</c>.</summary>
internal static class OwnedPartitions
{
    private const string Start = "owns";

    public static string Write(IBookStatus book) =>
        string.Join(' ', book.Partitions.Where(partition => partition.IsOwned)
            .Select(partition => $"{partition.Partition}:{partition.Epoch}").Prepend(Start));

    /// <summary>The epoch of each partition that this process owns.</summary>
    public static IReadOnlyDictionary<int, long> Of(IBookStatus book) => Read(Write(book))!;

    /// <returns>The epoch of each partition; null if the line is another one.</returns>
    public static IReadOnlyDictionary<int, long>? Read(string line) => line.Split(' ') is [Start, .. var partitions]
        ? partitions.Select(partition => partition.Split(':')).ToDictionary(pair => (int)Number(pair[0]), pair => Number(pair[1]))
        : null;

    private static long Number(string text) => long.Parse(text, CultureInfo.InvariantCulture);
}

namespace Bank.Cluster;

/// <summary>The silos with the partitions that each owns.</summary>
internal static class ClusterTable
{
    /// <summary>A line for each silo. Where two believe to own a partition, the one with the newer epoch does.</summary>
    /// <param name="silos">The other processes.</param>
    /// <param name="own">The book of this process, which is shown as silo 0; null if it is only a client.</param>
    public static IEnumerable<string> Of(IReadOnlyList<Silo> silos, IBookStatus? own)
    {
        var rows = silos.Select(silo => (Title: silo.ToString(), silo.Owned)).ToList();
        if (own is not null)
            rows.Insert(0, (Title(0, Environment.ProcessId, "this one"), OwnedPartitions.Of(own)));
        var newest = rows.SelectMany(row => row.Owned).GroupBy(pair => pair.Key).ToDictionary(group => group.Key,
            group => group.Max(pair => pair.Value));
        return rows.Select(row => $"{row.Title}  {string.Join(' ', row.Owned.Where(pair => newest[pair.Key] == pair.Value).Select(Text))}")
            .Prepend("          process  state      partition:epoch");
    }

    /// <summary>The columns before the partitions.</summary>
    public static string Title(int number, int process, string state) => $"silo {number,-3} {process,8}  {state,-9}";

    private static string Text(KeyValuePair<int, long> pair) => $"{pair.Key}:{pair.Value}";
}

using Daybook.Core.Partition;

namespace Daybook;

/// <summary>Adds up the counts of a partition's successive owners in this process, because a counter must never decrease.</summary>
internal sealed class CommandTotals(Func<IReadOnlyList<PartitionStatus>> partitions)
{
    private readonly Dictionary<PartitionId, (OwnerCounts? Seen, CommandCounts Total)> _totals = [];

    /// <summary>The totals of the partitions that this process owns now.</summary>
    public IReadOnlyList<(PartitionId Partition, CommandCounts Total)> Read()
    {
        var owned = new List<(PartitionId, CommandCounts)>();
        lock (_totals)
        {
            foreach (var status in partitions())
            {
                if (status.Commands is not { } now)
                    continue;
                var (seen, total) = _totals.GetValueOrDefault(status.Partition);
                total = total.Plus(now.Since(seen) ?? now.Counts);
                _totals[status.Partition] = (now, total);
                owned.Add((status.Partition, total));
            }
        }
        return owned;
    }
}

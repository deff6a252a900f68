using Daybook.Core.Log;
using Daybook.Core.Model;

namespace Daybook.Core.Partition;

/// <summary>The journal does not say which prepared transactions were one batch. But only members of one batch can share a stream, and
/// only those depend on each other.</summary>
internal static class RecoveredBatches
{
    /// <summary>Groups the transactions that share streams, directly or through others.</summary>
    /// <param name="prepared">In the order in which they were prepared; so is each group.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.Corrupted"/>: two share a stream, and neither follows the other.</exception>
    public static IEnumerable<PreparedTransaction[]> Of(PreparedTransaction[] prepared)
    {
        var groups = new Dictionary<StreamId, PreparedTransaction[]>();
        foreach (var transaction in prepared)
        {
            var shared = transaction.Writes.Select(write => write.Stream).Where(groups.ContainsKey).ToArray();
            if (shared is [var stream, ..] && !transaction.IsFollower)
                throw new DaybookException(ErrorCode.Corrupted, $"Two prepared transactions hold the stream '{stream}'.");
            var earlier = shared.Select(each => groups[each]).Distinct().SelectMany(members => members);
            PreparedTransaction[] group = [.. earlier.OrderBy(member => member.Id.Number), transaction];
            foreach (var write in group.SelectMany(member => member.Writes))
                groups[write.Stream] = group;
        }
        return groups.Values.Distinct();
    }

    /// <summary>The streams of a group, by name.</summary>
    public static Target[] TargetsOf(PreparedTransaction[] group) =>
    [
        .. group.SelectMany(member => member.Writes).Select(write => write.Stream).Distinct()
            .OrderBy(stream => stream.Value, StringComparer.Ordinal).Select(stream => new Target(stream, null!, false)),
    ];
}

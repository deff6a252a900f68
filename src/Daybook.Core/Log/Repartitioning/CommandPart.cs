using Daybook.Core.Common;
using Daybook.Core.Model;

namespace Daybook.Core.Log;

/// <summary>The events that an old record has in one stream, and where they go.</summary>
/// <param name="Partition">The stream's new partition.</param>
/// <param name="Head">The stream there.</param>
/// <param name="Count">The number of events.</param>
/// <param name="HasExpired">Whether their bytes are gone, so that they cannot be told apart.</param>
internal sealed record RoutedGroup(PartitionId Partition, StreamHead Head, int Count, bool HasExpired)
{
    /// <summary>The prepared record that has them; null for the record that is being placed.</summary>
    public HeldBranch? Branch { get; init; }

    /// <summary>Its index among the groups of that record.</summary>
    public int Index { get; init; }

    /// <summary>The ranks of the events; null if the command needs none.</summary>
    public int[]? Ranks { get; set; }
}

/// <summary>The events of one new record. They come from one old record, and were emitted in a row.</summary>
internal sealed class CommandPart(PartitionId partition, HeldBranch? branch)
{
    /// <summary>A range of each group's events, by the group's index.</summary>
    private readonly SortedList<int, (RoutedGroup Group, int First, int Count)> _ranges = [];

    public PartitionId Partition => partition;

    /// <inheritdoc cref="RoutedGroup.Branch"/>
    public HeldBranch? Branch => branch;

    public int Groups => _ranges.Count;

    /// <summary>Divides a command so that a reader who takes the parts in this order gets the events as they were emitted. Without ranks,
    /// each old record gives one part for each partition.</summary>
    public static List<CommandPart> Of(List<RoutedGroup> groups)
    {
        var ordered = groups.TrueForAll(static each => each.Ranks is not null)
            ? groups.SelectMany(EventsOf).OrderBy(static each => each.Rank)
            : groups.GroupBy(static each => (each.Branch, each.Partition)).SelectMany(static same => same)
                .Select(static each => (Group: each, First: 0, each.Count, Rank: 0));
        var parts = new List<CommandPart>();
        foreach (var (group, first, count, _) in ordered)
        {
            if (parts.Count == 0 || parts[^1].Partition != group.Partition || parts[^1].Branch != group.Branch)
                parts.Add(new CommandPart(group.Partition, group.Branch));
            var ranges = parts[^1]._ranges;
            ranges[group.Index] = ranges.TryGetValue(group.Index, out var begun)
                ? (group, begun.First, begun.Count + count)
                : (group, first, count);
        }
        return parts;
    }

    /// <summary>Writes its events and their ranks into the record that was begun.</summary>
    public void Write(TargetJournal journal, RecordEncoder encoder, EventGroups source)
    {
        for (var index = 0; source.Left > 0; index++)
        {
            var stored = source.Next();
            if (!_ranges.TryGetValue(index, out var range))
                continue;
            var events = range.Count == stored.Count ? stored.Events : Slice(stored.Events, range.First, range.Count);
            journal.WriteGroup(range.Group.Head, range.Count, events, stored.HasExpired);
        }
        foreach (var (group, first, count) in _ranges.Values)
        {
            if (group.Ranks is not null)
                EventRanks.Write(encoder, group.Ranks.AsSpan(first, count));
        }
    }

    /// <summary>Advances its streams to the record that makes the events visible.</summary>
    public void Advance(Location at, RecordedCommand command)
    {
        foreach (var (group, _, count) in _ranges.Values)
            group.Head.Advance(group.Head.Version + count, at, command.Ticks);
    }

    private static IEnumerable<(RoutedGroup Group, int First, int Count, int Rank)> EventsOf(RoutedGroup group)
    {
        var count = group.HasExpired ? group.Count : 1;
        var rank = 0;
        for (var first = 0; first < group.Count; first += count)
        {
            rank = Math.Max(rank, group.Ranks![first]); // a stream keeps its order
            yield return (group, first, count, rank);
        }
    }

    private static ReadOnlySpan<byte> Slice(ReadOnlySpan<byte> events, int first, int count)
    {
        var decoder = new RecordDecoder(events);
        for (var i = 0; i < first; i++)
            _ = StoredEvent.Read(ref decoder);
        var start = decoder.Position;
        for (var i = 0; i < count; i++)
            _ = StoredEvent.Read(ref decoder);
        return events[start..decoder.Position];
    }
}

namespace Daybook.Core.Log;

/// <summary>
/// Notes where the starts of reactions lie in the new journals. Marks are too coarse for that: the mark before a reaction's progress may
/// also be before its start.
/// </summary>
/// <param name="maps">The old and the new partitions.</param>
/// <param name="to">The new journals, by partition.</param>
internal sealed class ReactionStarts(MapChange maps, TargetJournal[] to)
{
    private readonly List<Start>[] _starts = [.. Enumerable.Range(0, maps.Before.Count).Select(_ => new List<Start>())];

    /// <summary>Adds a start. No record from there on may have been placed yet.</summary>
    public void Add(PartitionId partition, JournalOffset offset)
    {
        if (!_starts[partition.Value].Exists(start => start.Offset == offset))
            _starts[partition.Value].Add(new Start(offset));
    }

    /// <summary>How many starts of an old partition are at or before an offset.</summary>
    public int CountUpTo(PartitionId partition, JournalOffset offset) => _starts[partition.Value].Count(start => start.Offset <= offset);

    /// <summary>Call it before events of an old partition are placed, with the offset that the copy has reached there.</summary>
    public void Reach(PartitionId partition, JournalOffset offset)
    {
        foreach (var start in _starts[partition.Value])
        {
            if (start.Offset <= offset)
                start.Places ??= maps.HeirsOf(partition).ToDictionary(p => p, p => to[p.Value].Next);
        }
    }

    /// <summary>Moves the starts up to an offset before the places of events that became visible at that offset.</summary>
    public void Include(PartitionId partition, JournalOffset offset, List<Position> places)
    {
        Reach(partition, offset);
        foreach (var start in _starts[partition.Value].Where(start => start.Offset <= offset))
        {
            foreach (var place in places.Where(place => place.Offset < start.Places!.GetValueOrDefault(place.Partition)))
                start.Places![place.Partition] = place.Offset;
        }
    }

    /// <summary>Where the last start up to an old position lies in a new partition; 0 if there is none.</summary>
    public long FloorOf(Position former, PartitionId partition) => _starts[former.Partition.Value]
        .Where(start => start.Offset <= former.Offset).Max(start => start.Places?[partition].Value) ?? 0;

    private sealed class Start(JournalOffset offset)
    {
        public JournalOffset Offset => offset;

        /// <summary>Where the new journals ended before the first event after it; null until then.</summary>
        public Dictionary<PartitionId, JournalOffset>? Places { get; set; }
    }
}

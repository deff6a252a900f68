using Daybook.Core.Consumers;

namespace Daybook.Projections;

/// <summary>Decoded transactions for one commit of an ordered build.</summary>
/// <param name="Runs">What the merge returned.</param>
/// <param name="Decoded">Their events that the projection gets, up to the first that cannot be decoded.</param>
/// <param name="Next">The checkpoint after them.</param>
internal sealed record MergedBatch(List<MergedRun> Runs, DecodedBatch Decoded, OrderedCheckpoint Next)
{
    /// <summary>Whether one of its transactions has lost events to retention or truncation.</summary>
    public bool LacksEvents => Runs.Any(static run => run.Units.Any(static unit => unit.LacksEvents));

    /// <summary>Whether the merge returned a transaction in parts.</summary>
    public bool HasSplit => Runs.Any(static run => run.Units.Any(static unit => unit.IsSplit));

    /// <summary>Everything before the unit that contains an event; null if there is no such part.</summary>
    public MergedBatch? Before(RecordedEvent failed)
    {
        foreach (var (index, run) in Runs.Index())
        {
            foreach (var (number, _) in run.Units.Index().Where(each => each.Item.Events.Any(e => KeyOf(e) == KeyOf(failed))))
            {
                List<MergedRun> runs = [.. Runs.Take(index), run.Take(number)];
                while (runs is [.., { Units: [] }])
                    runs.RemoveAt(runs.Count - 1);
                var earlier = runs.SelectMany(each => each.Units).SelectMany(each => each.Events).Select(KeyOf).ToHashSet();
                var decoded = new DecodedBatch(default, default, Decoded.Events.FindAll(each => earlier.Contains(KeyOf(each.Recorded))));
                decoded.Skipped.AddRange(Decoded.Skipped.Where(each => earlier.Contains(KeyOf(each))));
                return runs is [.., var last] ? new MergedBatch(runs, decoded, new(last.After)) : null;
            }
        }
        return null;
    }

    private static (StreamId, StreamVersion) KeyOf(RecordedEvent recorded) => (recorded.Stream, recorded.Version);
}

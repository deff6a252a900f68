using Daybook.Core.Consumers;

namespace Daybook.Projections;

/// <summary>Decoded transactions for one commit of an atomic projection.</summary>
/// <param name="Runs">What the merge returned.</param>
/// <param name="Decoded">Their events that the projection gets, up to the first that cannot be decoded.</param>
/// <param name="Next">The checkpoint after them.</param>
internal sealed record MergedBatch(IReadOnlyList<MergedRun> Runs, DecodedBatch Decoded, AtomicCheckpoint Next)
{
    /// <summary>Whether one of its transactions has lost events to retention or truncation.</summary>
    public bool LacksEvents { get; init; }

    /// <summary>Whether the merge returned a transaction in parts.</summary>
    public bool HasSplit => Runs.Any(static run => run.Units.Any(static unit => unit.IsSplit));

    /// <summary>The transactions before the one that contains an event; null if there are none, or the event is not here.</summary>
    public MergedBatch? Before(RecordedEvent failed)
    {
        var (events, skipped, lacksEvents) = (0, 0, false);
        var last = default((MergedRun Run, int Unit)?);
        foreach (var run in Runs)
        {
            for (var unit = 0; unit < run.Units.Count; last = (run, unit++))
            {
                if (run.Units[unit].Events.Any(each => each.Stream == failed.Stream && each.Version == failed.Version))
                    return last is var (before, number) ? Cut(before.PositionAfter(number), events, skipped, lacksEvents) : null;
                lacksEvents |= run.Units[unit].LacksEvents;
                foreach (var recorded in run.Units[unit].Events)
                {
                    if (events < Decoded.Events.Count && KeyOf(Decoded.Events[events].Recorded) == KeyOf(recorded))
                        events++;
                    else if (skipped < Decoded.Skipped.Count && ReferenceEquals(Decoded.Skipped[skipped], recorded))
                        skipped++;
                }
            }
        }
        return null;
    }

    /// <summary>Everything before the unit that contains an event, and the record of that unit; null if it is not here.</summary>
    public (MergedBatch Before, Position Record)? SplitAt(RecordedEvent failed)
    {
        foreach (var (index, run) in Runs.Index())
        {
            foreach (var (number, unit) in run.Units.Index().Where(each => each.Item.Events.Any(e => KeyOf(e) == KeyOf(failed))))
            {
                MergedRun[] runs = [.. Runs.Take(index), run.Before(number)];
                var units = runs.SelectMany(each => each.Units).ToList();
                var earlier = units.SelectMany(each => each.Events).Select(KeyOf).ToHashSet();
                var cut = Cut(runs[^1].After, Decoded.Events.Count(each => earlier.Contains(KeyOf(each.Recorded))),
                    Decoded.Skipped.Count(each => earlier.Contains(KeyOf(each))), units.Exists(each => each.LacksEvents));
                return (cut with { Runs = runs }, unit.Position);
            }
        }
        return null;
    }

    private static (StreamId, StreamVersion) KeyOf(RecordedEvent recorded) => (recorded.Stream, recorded.Version);

    private MergedBatch Cut(TransactionPosition after, int events, int skipped, bool lacksEvents)
    {
        var next = new AtomicCheckpoint(after);
        var decoded = new DecodedBatch(next.Sum, Decoded.Head, Decoded.Events.GetRange(0, events));
        decoded.Skipped.AddRange(Decoded.Skipped.Take(skipped));
        return new MergedBatch(Runs, decoded, next) { LacksEvents = lacksEvents };
    }
}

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
                    if (events < Decoded.Events.Count && ReferenceEquals(Decoded.Events[events].Recorded, recorded))
                        events++;
                    else if (skipped < Decoded.Skipped.Count && ReferenceEquals(Decoded.Skipped[skipped], recorded))
                        skipped++;
                }
            }
        }
        return null;
    }

    private MergedBatch Cut(TransactionPosition after, int events, int skipped, bool lacksEvents)
    {
        var next = new AtomicCheckpoint(after);
        var decoded = new DecodedBatch(next.Sum, Decoded.Head, Decoded.Events.GetRange(0, events));
        decoded.Skipped.AddRange(Decoded.Skipped.Take(skipped));
        return new MergedBatch(Runs, decoded, next) { LacksEvents = lacksEvents };
    }
}

using Daybook.Core.Log;

namespace Daybook.Core.Consumers;

/// <summary>Merges the journals record by record. A participant's events are held until its own journal commits them. It can continue
/// from any position of a merge by command, which holds only what it has not delivered.</summary>
internal sealed class RecordMerge(MergeLane[] lanes, MergeOutput output, MergeOrder order)
{
    private readonly Dictionary<(PartitionId, TransactionId), JournalStep> _held = [];

    /// <summary>Takes records until a lane needs input, or the output has enough units.</summary>
    public void Advance(int maxUnits)
    {
        while (output.Units < maxUnits && Least() is ({ } lane, var place) && order.MayTake(place))
        {
            do
            {
                Take(lane.Head!);
                lane.Move();
            }
            while (output.Units < maxUnits && lane.Head is { } next && PlaceOf(next) == place);
        }
    }

    private static (PartitionId, TransactionId) KeyOf(JournalStep step) => (step.Position.Partition, step.Transaction);

    private (MergeLane? Lane, SequenceNumber Place) Least()
    {
        var least = (Lane: default(MergeLane), Place: SequenceNumber.MaxValue);
        foreach (var lane in lanes)
        {
            if (lane.Head is { } step && PlaceOf(step) is var place && place < least.Place)
                least = (lane, place);
        }
        return least;
    }

    /// <summary>Without numbers, only the times of visible events count, as for a reader of all events.</summary>
    private SequenceNumber PlaceOf(JournalStep step) => step switch
    {
        { Number.IsStored: true } => step.Number,
        { Kind: TransactionStep.Committed } => _held.GetValueOrDefault(KeyOf(step))?.Sequence ?? default,
        { Kind: TransactionStep.Prepared } or { Events.Count: 0 } => default,
        _ => step.Sequence,
    };

    private void Take(JournalStep step)
    {
        if (step.Kind == TransactionStep.Prepared)
        {
            _held[KeyOf(step)] = step;
            output.Hold(step);
            return;
        }
        output.Release(step); // a merge of repartitioned records holds any kind
        if (step.Kind is TransactionStep.None or TransactionStep.Decided)
        {
            output.Emit([step], lacksParts: false);
        }
        else if (_held.Remove(KeyOf(step), out var branch))
        {
            output.Release(branch);
            if (step.Kind == TransactionStep.Committed)
                output.Emit([MovedTo(step.Position, branch)], lacksParts: false);
        }
    }

    private static JournalStep MovedTo(Position commit, JournalStep branch) =>
        branch with { Position = commit, Events = [.. branch.Events.Select(recorded => recorded with { Position = commit })] };
}

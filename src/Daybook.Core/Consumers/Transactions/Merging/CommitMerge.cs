using System.Runtime.InteropServices;
using Daybook.Core.Log;

namespace Daybook.Core.Consumers;

/// <summary>
/// Merges the records that owners wrote by command, in the book's order.
/// A prepared record is held. A decision waits until all its participants' records are held, and is
/// delivered with them. A participant's commit waits until that has happened. Each wait is for a record that was written earlier, so none
/// is circular. No more is held of a partition than its owner had prepared at the cursor.
/// </summary>
/// <remarks>By record, nothing waits: a held record is delivered when its own journal commits it. That view can continue from any position
/// of a merge by command, which holds only what it has not delivered.</remarks>
internal sealed class CommitMerge(MergeLane[] lanes, MergeOutput output, MergeOrder order, MergeRules rules)
{
    private readonly Dictionary<TransactionId, JournalStep>[] _held =
        Array.ConvertAll(lanes, _ => new Dictionary<TransactionId, JournalStep>());
    private readonly List<JournalStep> _parts = [];
    private readonly JournalOffset[] _countedFor = new JournalOffset[lanes.Length];
    private readonly bool _mayBeUnsure = !rules.IsByRecord && Array.Exists(lanes, static lane => lane.Extent.Start.Value > 0);

    /// <summary>During an advance, each lane with a record is here or in <see cref="_blocked"/>. Ties go by partition.</summary>
    private readonly PriorityQueue<MergeLane, (SequenceNumber Place, int Partition)> _ready = new(lanes.Length);

    private readonly List<MergeLane> _blocked = [];
    private BranchCensus? _census;

    /// <summary>Whether records may have been skipped. It treats them like truncated ones, but reports no loss.</summary>
    public bool IsSparse => rules.Selects is not null;

    /// <summary>Whether it has stopped at a blocked lane that <see cref="MayWaitInVain"/>, which later records must not pass.</summary>
    public bool IsUnsure { get; private set; }

    /// <summary>Learns which records of a truncated book there are to wait for. A census answers for the records that were durable
    /// before it began; call this before the lanes are read on.</summary>
    public void Add(BranchCensus census)
    {
        _census = census;
        foreach (var lane in lanes)
            _countedFor[lane.Partition.Value] = lane.Read > lane.Extent.End ? lane.Read : lane.Extent.End;
    }

    /// <summary>Whether a blocked lane may wait for a record that was truncated before the reader started, and no census tells.</summary>
    public bool MayWaitInVain(MergeLane lane) => CensusFor(lane) is null
        && (_held[lane.Partition.Value].GetValueOrDefault(lane.Head!.Transaction) ?? lane.Head).Position.Offset < lane.Extent.End;

    /// <summary>Takes records until no lane can go on, or the output has enough units.</summary>
    public void Advance(int maxUnits)
    {
        IsUnsure = false;
        _ready.Clear();
        _blocked.Clear();
        foreach (var lane in lanes)
            Enqueue(lane);
        while (output.Units < maxUnits && DequeueLeast() is ({ } lane, var place) && order.MayTake(place))
        {
            IsUnsure = _mayBeUnsure && PassesUnsure(place);
            if (IsUnsure)
                return;
            while (TryTake(lane, lane.Head!))
            {
                lane.Move();
                if (output.Units >= maxUnits || (rules.IsByRecord ? PlaceOf(lane) != place : !place.IsStored || lane.Head?.Number != place))
                    break;
            }
            Enqueue(lane);
            order.NoteMoved(lane);
        }
    }

    /// <summary>The lane that must go on before the head of another can be taken; null if it can be taken, or there is none.</summary>
    public MergeLane? AwaitedBy(MergeLane lane) => lane.Head switch
    {
        _ when rules.IsByRecord => null,
        { Kind: TransactionStep.Decided } decision => AwaitedBy(lane, decision),
        { Kind: TransactionStep.Committed, Transaction: var id } when _held[lane.Partition.Value].ContainsKey(id)
            && (HasAllRecords(id.Coordinator) || (!lane.Head.Number.IsStored && CensusFor(lane)?.IsDecided(id) != false))
            => lanes[id.Coordinator.Value],
        _ => null,
    };

    /// <summary>The branch that a lane has held longest; null if it holds none.</summary>
    public JournalStep? OldestIn(MergeLane lane) => _held[lane.Partition.Value].Values.MinBy(step => step.Position.Offset.Value);

    private void Enqueue(MergeLane lane)
    {
        if (PlaceOf(lane) is { } place)
            _ready.Enqueue(lane, (place, lane.Partition.Value));
    }

    /// <summary>The lane with the least record that is not blocked. Only a move of a lane can change its place.</summary>
    private (MergeLane? Lane, SequenceNumber Place) DequeueLeast()
    {
        for (var i = _blocked.Count - 1; i >= 0; i--)
        {
            if (AwaitedBy(_blocked[i]) is not null)
                continue;
            Enqueue(_blocked[i]);
            _blocked.RemoveAt(i);
        }
        while (_ready.TryDequeue(out var lane, out var key))
        {
            if (AwaitedBy(lane) is null)
                return (lane, key.Place);
            _blocked.Add(lane);
        }
        return default;
    }

    /// <summary>By record and without numbers, only the times of visible events count, as for a reader of all events.</summary>
    private SequenceNumber? PlaceOf(MergeLane lane) => lane.Head switch
    {
        var step when !rules.IsByRecord || step is not { Number.IsStored: false } => step?.Sequence,
        { Kind: TransactionStep.Committed, Transaction: var id } =>
            _held[lane.Partition.Value].GetValueOrDefault(id)?.Sequence ?? default(SequenceNumber),
        { Kind: TransactionStep.Prepared } or { Events.Count: 0 } => default(SequenceNumber),
        var step => step?.Sequence,
    };

    private bool PassesUnsure(SequenceNumber place) => Array.Exists(lanes, lane => lane.Head is { Number.IsStored: false } head
        && head.Sequence < place && AwaitedBy(lane) is { Extent.Start.Value: > 0 } && MayWaitInVain(lane));

    private bool TryTake(MergeLane lane, JournalStep step)
    {
        if (AwaitedBy(lane) is not null)
            return false;
        var held = _held[lane.Partition.Value];
        if (step.Kind == TransactionStep.Prepared)
        {
            held[step.Transaction] = step;
            output.Hold(step);
            return true;
        }
        if (step.Kind == TransactionStep.Decided && lane.Extent.Start.Value > 0 && !rules.IsByRecord)
            EmitPredecessorsOf(step);
        if (rules.IsByRecord)
            output.Release(step); // a merge of repartitioned records holds any kind
        else
            output.Pass(step.Position);
        if (step.Kind is TransactionStep.None or TransactionStep.Decided)
        {
            Emit(step);
        }
        else if (held.Remove(step.Transaction, out var branch))
        {
            output.Release(branch);
            if (step.Kind == TransactionStep.Committed && rules.IsByRecord)
                output.Emit([MovedTo(step.Position, branch)], lacksParts: false);
            else if (step.Kind == TransactionStep.Committed) // its decision was truncated
                output.Emit([branch], lacksParts: !IsSparse);
        }
        return true;
    }

    private static JournalStep MovedTo(Position commit, JournalStep branch) =>
        branch with { Position = commit, Events = [.. branch.Events.Select(recorded => recorded with { Position = commit })] };

    private void Emit(JournalStep commit)
    {
        var participants = rules.IsByRecord ? [] : commit.Participants;
        _parts.Add(commit);
        foreach (var participant in participants)
        {
            if (!_held[participant.Value].Remove(commit.Transaction, out var branch))
                continue;
            _parts.Add(branch);
            output.Release(branch);
        }
        var isWhole = _parts.Count > participants.Length;
        var parts = isWhole && rules.CanSpareExpired(_parts) ? _parts.ConvertAll(static part => part with { LacksEvents = false }) : _parts;
        output.Emit(CollectionsMarshal.AsSpan(parts), lacksParts: !IsSparse && !isWhole);
        _parts.Clear();
    }

    private MergeLane? AwaitedBy(MergeLane lane, JournalStep decision)
    {
        var (found, missing, certain) = (1, default(MergeLane), default(MergeLane));
        foreach (var participant in decision.Participants)
        {
            var other = lanes[participant.Value];
            if (_held[participant.Value].ContainsKey(decision.Transaction))
                found++;
            else
                (missing, certain) =
                    (missing is null || other.Head is null ? other : missing, HasAllRecords(participant) ? other : certain);
        }
        // All branches have lower numbers than their decision, so one that is missing at its turn was truncated.
        return decision.Number.IsStored || CensusFor(lane)?.BranchesOf(decision.Transaction) <= found ? certain : missing;
    }

    /// <summary>A record that such a journal lacks is still to come, even if a census of its ledgers did not see it.</summary>
    private bool HasAllRecords(PartitionId partition) => !IsSparse && lanes[partition.Value].Extent.Start.Value == 0;

    /// <summary>Members of a batch are decided in order, and one commits only if those before it on its streams have. So if such a member
    /// is still held, it has committed and its decision was truncated. Waiting for its commit record could be circular.</summary>
    private void EmitPredecessorsOf(JournalStep decision)
    {
        foreach (var participant in decision.Participants)
        {
            var held = _held[participant.Value];
            if (held.TryGetValue(decision.Transaction, out var branch) && branch.Position.Offset < lanes[participant.Value].Extent.End)
                EmitPredecessors(branch, held);
        }
    }

    private void EmitPredecessors(JournalStep branch, Dictionary<TransactionId, JournalStep> held)
    {
        var earlier = held.Values.Where(each => each.Position.Offset < branch.Position.Offset
            && each.Transaction.Coordinator == branch.Transaction.Coordinator
            && each.Events.Any(first => branch.Events.Any(second => first.Stream == second.Stream)));
        foreach (var predecessor in earlier.OrderBy(each => each.Position.Offset.Value).ToArray())
        {
            EmitPredecessors(predecessor, held);
            held.Remove(predecessor.Transaction);
            output.Release(predecessor);
            output.Emit([predecessor], lacksParts: true);
        }
    }

    private BranchCensus? CensusFor(MergeLane lane) => lane.Cursor < _countedFor[lane.Partition.Value] ? _census : null;
}

using System.Runtime.InteropServices;
using Daybook.Core.Log;

namespace Daybook.Core.Consumers;

/// <summary>
/// Merges records that owners wrote. A prepared record is held. A decision waits until all its participants' records are held, and is
/// delivered with them. A participant's commit waits until that has happened. Each wait is for a record that was written earlier, so none
/// is circular. No more is held of a partition than its owner had prepared at the cursor.
/// </summary>
internal sealed class CommitMerge(MergeLane[] lanes, MergeOutput output)
{
    private readonly Dictionary<TransactionId, JournalStep>[] _held =
        Array.ConvertAll(lanes, _ => new Dictionary<TransactionId, JournalStep>());
    private readonly List<JournalStep> _parts = [];
    private readonly JournalOffset[] _countedFor = new JournalOffset[lanes.Length];
    private BranchCensus? _census;
    private int _turn;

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
        for (var idle = 0; idle < lanes.Length && output.Units < maxUnits; idle++)
        {
            var lane = lanes[_turn = (_turn + 1) % lanes.Length];
            for (; output.Units < maxUnits && lane.Head is { } step && TryTake(lane, step); idle = 0)
                lane.Move();
        }
    }

    /// <summary>The lane that must go on before the head of another can be taken; null if it can be taken, or there is none.</summary>
    public MergeLane? AwaitedBy(MergeLane lane) => lane.Head switch
    {
        { Kind: TransactionStep.Decided } decision => AwaitedBy(lane, decision),
        { Kind: TransactionStep.Committed, Transaction: var id } when _held[lane.Partition.Value].ContainsKey(id)
            && (IsUntruncated(id.Coordinator) || CensusFor(lane)?.IsDecided(id) != false) => lanes[id.Coordinator.Value],
        _ => null,
    };

    /// <summary>The branch that a lane has held longest; null if it holds none.</summary>
    public JournalStep? OldestIn(MergeLane lane) => _held[lane.Partition.Value].Values.MinBy(step => step.Position.Offset.Value);

    private bool TryTake(MergeLane lane, JournalStep step)
    {
        if (AwaitedBy(lane) is not null)
            return false;
        var held = _held[lane.Partition.Value];
        if (step.Kind == TransactionStep.Prepared)
        {
            held.Add(step.Transaction, step);
            output.Hold(step);
            return true;
        }
        output.Pass(step.Position);
        if (step.Kind is TransactionStep.None or TransactionStep.Decided)
        {
            Emit(step);
        }
        else if (held.Remove(step.Transaction, out var branch))
        {
            output.Release(branch);
            if (step.Kind == TransactionStep.Committed) // its decision was truncated
                output.Emit([branch], lacksParts: true);
        }
        return true;
    }

    private void Emit(JournalStep commit)
    {
        _parts.Add(commit);
        foreach (var participant in commit.Participants)
        {
            if (!_held[participant.Value].Remove(commit.Transaction, out var branch))
                continue;
            _parts.Add(branch);
            output.Release(branch);
        }
        output.Emit(CollectionsMarshal.AsSpan(_parts), lacksParts: _parts.Count <= commit.Participants.Length);
        _parts.Clear();
    }

    private MergeLane? AwaitedBy(MergeLane lane, JournalStep decision)
    {
        var (found, missing, certain) = (1, default(MergeLane), default(MergeLane));
        foreach (var participant in decision.Participants)
        {
            var other = lanes[participant.Value];
            if (!_held[participant.Value].TryGetValue(decision.Transaction, out var branch))
                (missing, certain) =
                    (missing is null || other.Head is null ? other : missing, IsUntruncated(participant) ? other : certain);
            else if (lane.Extent.Start.Value > 0 && Follows(branch))
                return other;
            else
                found++;
        }
        return CensusFor(lane)?.BranchesOf(decision.Transaction) <= found ? certain : missing;
    }

    /// <summary>A record that such a journal lacks is still to come, even if a census of its ledgers did not see it.</summary>
    private bool IsUntruncated(PartitionId partition) => lanes[partition.Value].Extent.Start.Value == 0;

    /// <summary>Whether a stream of a branch has earlier events that are still held. Members of a batch are decided in order, so this
    /// happens only if the decision of an earlier member was truncated.</summary>
    private bool Follows(JournalStep branch)
    {
        if (branch.Position.Offset >= lanes[branch.Position.Partition.Value].Extent.End)
            return false;
        foreach (var earlier in _held[branch.Position.Partition.Value].Values)
        {
            if (earlier.Position.Offset < branch.Position.Offset && earlier.Transaction.Coordinator == branch.Transaction.Coordinator
                && earlier.Events.Any(first => branch.Events.Any(second => first.Stream == second.Stream)))
                return true;
        }
        return false;
    }

    private BranchCensus? CensusFor(MergeLane lane) => lane.Cursor < _countedFor[lane.Partition.Value] ? _census : null;
}

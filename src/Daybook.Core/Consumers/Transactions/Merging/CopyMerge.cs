using System.Runtime.InteropServices;
using Daybook.Core.Log;

namespace Daybook.Core.Consumers;

/// <summary>
/// Merges the records that re-partitioning placed. Their branches name one transaction, but not each other, and a journal may have several
/// of them in any order. So a census says when a transaction is complete, and it is delivered once all earlier events of its streams are.
/// The branches of a command have adjacent numbers. Below level 0.5.0 they are taken by time, which keeps them close together.
/// </summary>
/// <param name="lanes">The journals.</param>
/// <param name="output">Gets the units.</param>
/// <param name="census">Counts the branches that are left.</param>
/// <param name="mostHeld">With more branches held, the oldest is delivered without the rest of its transaction, and marked so.</param>
/// <param name="rules">The view.</param>
internal sealed class CopyMerge(MergeLane[] lanes, MergeOutput output, BranchCensus census, int mostHeld, MergeRules rules)
{
    private readonly bool _mayLackRecords = Array.Exists(lanes, lane => lane.Extent.MayLackRecords);
    private readonly Dictionary<TransactionId, Pending> _incomplete = [];
    private readonly Dictionary<StreamId, Branch> _lastOfStream = [];
    private readonly LinkedList<Branch> _held = [];
    private readonly Queue<Pending> _ready = [];
    private readonly List<JournalStep> _parts = [];

    public bool IsDone => _held.Count == 0 && Array.TrueForAll(lanes, IsPast);

    /// <summary>Takes records until a lane must be read on, or the output has enough units.</summary>
    public void Advance(int maxUnits)
    {
        while (output.Units < maxUnits)
        {
            if (_ready.TryDequeue(out var complete))
                Emit(complete, complete.Branches.Count);
            else if (_held.Count <= mostHeld && Earliest() is { } lane)
                Take(lane);
            else if (_held.First?.Value.Unit is { } oldest && (_held.Count > mostHeld || Array.TrueForAll(lanes, IsPast)))
                EmitFirstBranch(oldest);
            else
                return;
        }
    }

    private static bool IsPast(MergeLane lane) => lane.Cursor >= lane.Extent.CopiedEnd;

    /// <returns>Null if a lane has nothing to compare, or all are past their copied records.</returns>
    private MergeLane? Earliest()
    {
        MergeLane? earliest = null;
        foreach (var lane in lanes)
        {
            if (IsPast(lane) || (lane.Head is null && rules.IsAtLimit(lane)))
                continue;
            if (lane.Head is null)
                return null;
            earliest = earliest?.Head!.Sequence <= lane.Head.Sequence ? earliest : lane;
        }
        return earliest;
    }

    private void Take(MergeLane lane)
    {
        if (lane.Head! is { Kind: TransactionStep.Committed or TransactionStep.Aborted } resolved)
            output.Pass(resolved.Position); // only committed branches were placed
        else
            Hold(lane.Head!);
        lane.Move();
    }

    private void Hold(JournalStep step)
    {
        var transaction = census.TransactionOf(step);
        var unit = transaction is null ? new Pending { Missing = 1 } : UnitOf(transaction.Value);
        var branch = new Branch(step, unit);
        foreach (var recorded in step.Events)
        {
            if (_lastOfStream.TryGetValue(recorded.Stream, out var last) && last.Unit != unit)
            {
                last.Followers.Add(unit);
                unit.Waits++;
            }
            _lastOfStream[recorded.Stream] = branch;
        }
        unit.Branches.Add(_held.AddLast(branch));
        output.Hold(step);
        if (--unit.Missing == 0 && transaction is not null)
            _incomplete.Remove(transaction.Value);
        Offer(unit);
    }

    private Pending UnitOf(TransactionId transaction) => CollectionsMarshal.GetValueRefOrAddDefault(_incomplete, transaction, out _) ??=
        new Pending { Missing = census.BranchesOf(transaction), LacksParts = _mayLackRecords };

    private void Offer(Pending unit)
    {
        if (unit is { Missing: 0, Waits: 0, Branches.Count: > 0 })
            _ready.Enqueue(unit);
    }

    /// <summary>The oldest branch of all follows no other.</summary>
    private void EmitFirstBranch(Pending unit)
    {
        unit.IsSplit = true;
        Emit(unit, 1);
    }

    private void Emit(Pending unit, int branches)
    {
        foreach (var node in CollectionsMarshal.AsSpan(unit.Branches)[..branches])
        {
            _held.Remove(node);
            _parts.Insert(node.Value.Step.Kind == TransactionStep.Prepared ? _parts.Count : 0, node.Value.Step);
            Release(node.Value);
        }
        unit.Branches.RemoveRange(0, branches);
        output.Emit(CollectionsMarshal.AsSpan(_parts), unit.LacksParts || unit.IsSplit, unit.IsSplit);
        _parts.Clear();
    }

    private void Release(Branch branch)
    {
        output.Release(branch.Step);
        foreach (var recorded in branch.Step.Events)
        {
            if (_lastOfStream.GetValueOrDefault(recorded.Stream) == branch)
                _lastOfStream.Remove(recorded.Stream);
        }
        foreach (var follower in branch.Followers)
        {
            follower.Waits--;
            Offer(follower);
        }
    }

    /// <summary>A command of which some branches are held.</summary>
    private sealed class Pending
    {
        public List<LinkedListNode<Branch>> Branches { get; } = [];

        /// <summary>How many branches have not been reached.</summary>
        public int Missing { get; set; }

        /// <summary>How many of its streams have earlier events that are held.</summary>
        public int Waits { get; set; }

        public bool LacksParts { get; init; }

        public bool IsSplit { get; set; }
    }

    private sealed class Branch(JournalStep step, Pending unit)
    {
        public JournalStep Step => step;

        public Pending Unit => unit;

        /// <summary>The commands with the next events of its streams.</summary>
        public List<Pending> Followers { get; } = [];
    }
}

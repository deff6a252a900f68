using Daybook.Core.Model;

namespace Daybook.Core.Partition;

/// <summary>Collects the further streams that the members of a batch need in one round, so that they are locked together.</summary>
internal sealed class BatchWidening(PartitionLimits limits, TentativeStates states)
{
    /// <summary>Every round decides all members again, so one that needs more rounds runs alone.</summary>
    public const int MaxSharedRounds = 4;

    private readonly Dictionary<StreamId, Target> _wanted = [];

    public bool IsNeeded => _wanted.Count > 0;

    /// <summary>Takes the streams that a member has just added.</summary>
    /// <returns>False if the member must run alone.</returns>
    public bool TryAdd(TransactionBatch batch, BatchMember member, ReadOnlySpan<Target> added)
    {
        if (batch.Members.Length > 1 && !CanShare(batch, member, added))
            return false;
        foreach (var target in added)
        {
            if (states.ModelOf(target.Stream) is null)
                _wanted.TryAdd(target.Stream, target);
        }
        return true;
    }

    /// <summary>Ends the round.</summary>
    /// <returns>The further streams; null if there are none.</returns>
    public Target[]? Take()
    {
        var added = IsNeeded ? _wanted.Values.ToArray() : null;
        _wanted.Clear();
        return added;
    }

    private bool CanShare(TransactionBatch batch, BatchMember member, ReadOnlySpan<Target> added)
    {
        foreach (var target in added)
        {
            if ((states.ModelOf(target.Stream) ?? _wanted.GetValueOrDefault(target.Stream, target).Model) != target.Model)
                return false;
        }
        // Members that take from one queue each learn their keys only when the one before is decided.
        var followsOthers = member.Request.Widened!.Abandoned > 0 && member.Verdict.Writes is [];
        return !followsOthers && batch.Widenings < MaxSharedRounds && member.Request.Widened.Rounds <= 2 * MaxSharedRounds
            && states.Count + _wanted.Count + added.Length <= 2 * limits.MaxBatchStreams;
    }
}

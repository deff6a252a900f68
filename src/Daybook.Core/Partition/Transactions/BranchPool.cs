namespace Daybook.Core.Partition;

/// <summary>
/// Reuses the branches of transactions that have ended, which are a fifth of what a transaction would allocate. A branch is reused only
/// from the next turn on, so the step that ends it may still read it.
/// </summary>
internal sealed class BranchPool<TBranch>
    where TBranch : Branch, new()
{
    private const int MostKept = 1024;
    private readonly Stack<TBranch> _ended = [];
    private readonly Stack<TBranch> _unused = [];

    /// <summary>A branch that the caller must begin.</summary>
    public TBranch Take() => _unused.TryPop(out var unused) ? unused : new TBranch();

    /// <summary>Takes back a branch whose transaction ends, unless a lock or a load may still refer to it.</summary>
    public void Return(TBranch branch)
    {
        if (branch.Taken == branch.Targets.Length && branch.Loading == 0 && _ended.Count + _unused.Count < MostKept)
            _ended.Push(branch);
    }

    /// <summary>Clears the branches that ended in this turn, so that they keep no command, state or plugin in memory.</summary>
    public void EndTurn()
    {
        while (_ended.TryPop(out var ended))
        {
            ended.Clear();
            _unused.Push(ended);
        }
    }
}

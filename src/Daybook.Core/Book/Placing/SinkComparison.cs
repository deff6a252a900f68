using Daybook.Core.Log;

namespace Daybook;

/// <summary>Whether a node has the cluster's read models. The numbers are sent between processes.</summary>
internal enum SinkMatch
{
    /// <summary>It has, or its sink has no marks.</summary>
    Same = 0,

    Unchecked = 1,
    Other = 2,
}

/// <summary>
/// Finds out whether this node shares its sink with the oldest one. Both read their sink's mark again while they report different ones, so
/// a difference that lasts means two sinks.
/// </summary>
internal sealed class SinkComparison
{
    private const int LastingRounds = 8;

    private int _differingRounds;

    public SinkMatch Result { get; private set; } = SinkMatch.Unchecked;

    /// <summary>Ends a round.</summary>
    /// <param name="members">The members, including this one, oldest first.</param>
    /// <param name="own">This node.</param>
    public void Step<TNode>(IEnumerable<KnownNode<TNode>> members, NodeStatus own) where TNode : notnull
    {
        // A silent member may still be writing to its sink, so it counts for as long as it is in the cluster.
        var rivals = members.Where(each => each.Status is { IsAdmitted: true, SinkMark: not null, SinkMatch: not SinkMatch.Other })
            .Select(each => (Status: each.Status!, IsSilent: each.SilentFor >= ServingTimes.Stall)).ToList();
        var (reference, isSilent) = rivals.Where(each => each.Status.Impairment == Impairment.None)
            .OrderBy(each => (each.Status.SinkMatch, each.IsSilent)).FirstOrDefault();
        if (own.SinkMark is null)
            return;
        if (rivals is [] || reference?.SinkMark == own.SinkMark)
            (Result, _differingRounds) = (SinkMatch.Same, 0);
        else if (reference is null || isSilent || own.Impairment != Impairment.None) // a mark may be outdated
            _differingRounds = 0;
        else if (++_differingRounds >= LastingRounds)
            Result = SinkMatch.Other;
    }
}

using Daybook.Core.Log;

namespace Daybook;

/// <summary>A node's place in its cluster.</summary>
/// <param name="Node">Its name.</param>
/// <param name="Unreachable">The nodes that have not responded for <see cref="ServingTimes.Unreachable"/>.</param>
/// <param name="Silent">The number of those, and of those that will soon be among them.</param>
internal sealed record NodeReach(string Node, IReadOnlyList<string> Unreachable, int Silent)
{
    /// <summary>How its program or settings differ from those of the nodes that serve instead of it; null if they do not.</summary>
    public string? Mismatch { get; init; }
}

/// <summary>
/// Decides whether a node with a problem gives its partitions up. It does so only while another node offers to take them, which that one
/// does only if it is better off. So nothing moves during an outage that hits all nodes.
/// </summary>
/// <remarks>It has no clock or I/O. Times are measured from any fixed moment.</remarks>
internal sealed class HandoverMachine(Func<Guid> newId)
{
    private readonly HashSet<Guid> _ownIds = [];
    private Dictionary<Guid, TimeSpan> _seenAt = [];
    private TimeSpan? _firstReadAt;
    private HandoverRequest[] _stored = [];
    private TimeSpan _askedAt;
    private TimeSpan _offeredAt;

    /// <summary>The request that this node should have in the record; null for none.</summary>
    public HandoverRequest? Request { get; private set; }

    /// <summary>The node for which this one has withdrawn; null if it has not.</summary>
    public string? ReplacedBy { get; private set; }

    /// <summary>The requests that other nodes have made lately. An older one may be from a node that was killed.</summary>
    public IEnumerable<HandoverRequest> RecentRequests(TimeSpan now) => _stored.Where(
        each => _seenAt[each.Id] > _firstReadAt && now - _seenAt[each.Id] < ServingTimes.Unanswered);

    /// <summary>Updates <see cref="Request"/> and <see cref="ReplacedBy"/>.</summary>
    /// <param name="stored">The requests, read before the probe. An offer from after the end of an outage then moves nothing.</param>
    /// <param name="problem">What this node lacks; null if nothing.</param>
    /// <param name="failing">The work that keeps failing here.</param>
    /// <param name="reach">Whom this node reaches.</param>
    /// <param name="now">When the requests were read.</param>
    public void Step(HandoverRequest[] stored, NodeProblem? problem, string[] failing, NodeReach reach, TimeSpan now)
    {
        _seenAt = stored.Select(each => each.Id).Distinct().ToDictionary(id => id, id => _seenAt.GetValueOrDefault(id, now));
        (_stored, _firstReadAt) = (Array.FindAll(stored, each => !_ownIds.Contains(each.Id)), _firstReadAt ?? now);
        _ownIds.IntersectWith(_seenAt.Keys);
        var (impairment, isSlow) = (problem?.Impairment ?? Impairment.None, problem is { IsSlow: true });
        if (impairment == Impairment.None && reach.Unreachable.Count == 0)
        {
            (Request, ReplacedBy) = (failing is [] ? null : Request, null);
            if (failing is [])
                return;
        }
        string[] named = [.. reach.Unreachable.Take(HandoverRequests.MostUnreachable)];
        var lacking = problem is { Lacking.Count: > 1 } ? problem.Lacking : null;
        var own = Array.Find(stored, each => each.Id == Request?.Id && (each.Lacking ?? []).SequenceEqual(lacking ?? [])
            && each.Impairment == impairment && each.Silent == reach.Silent && each.Unreachable.SequenceEqual(named));
        if (own?.OfferedBy is { } other)
            (ReplacedBy, _offeredAt) = (other, now);
        else if (now - _offeredAt > ServingTimes.Unanswered)
            ReplacedBy = null;
        if (own?.IsSlow == isSlow && !((own.OfferedBy is not null || failing is not []) && now - _askedAt >= ServingTimes.Repeat))
            return;
        Request = new(newId(), reach.Node, impairment, named, reach.Silent)
        {
            IsSlow = isSlow, Failing = failing is [] ? null : failing, Lacking = lacking,
        };
        _ownIds.Add(Request.Id);
        _askedAt = now;
    }

    /// <summary>The requests to which this node should make an offer.</summary>
    public Guid[] Answerable(HandoverRequest[] stored, NodeProblem? problem, NodeReach reach, TimeSpan now) =>
    [
        .. from request in stored
           let impairment = problem?.Impairment ?? Impairment.None
           where request.OfferedBy is null && request.Id != Request?.Id && impairment < Impairment.Ledgers
           where !(reach.Mismatch is not null && request.Impairment == Impairment.ReadModels)
           where request.Impairment > impairment || LacksMore(request, problem)
               ? ReplacedBy is null || now - _seenAt.GetValueOrDefault(request.Id, now) > ServingTimes.Repeat // healthy nodes come first
               : request.Impairment == impairment && ReplacedBy is null && IsBetterConnected(reach, request)
           select request.Id,
    ];

    /// <summary>A node that has made an offer must serve. Earlier offers to it are void.</summary>
    public void Offered()
    {
        if (ReplacedBy is not null)
            (Request, ReplacedBy) = (null, null);
    }

    /// <summary>Whether the other node lacks every dependency that this one does, and another one.</summary>
    private static bool LacksMore(HandoverRequest request, NodeProblem? own) =>
        own is { Lacking.Count: > 0 } && own.Lacking.ToHashSet().IsProperSubsetOf(request.Lacking ?? []);

    /// <summary>Of two nodes that cannot reach each other, exactly one gives way.</summary>
    private static bool IsBetterConnected(NodeReach reach, HandoverRequest request) =>
        request.Unreachable.Contains(reach.Node) && reach.Unreachable.Contains(request.Node)
        && (reach.Silent == request.Silent ? string.CompareOrdinal(reach.Node, request.Node) < 0 : reach.Silent < request.Silent);
}

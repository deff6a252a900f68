using Daybook.Scheduling;

namespace Daybook;

/// <summary>
/// Places partitions by the stored assignment, and keeps that up to date. Every silo adapts it to its own view and acts at once, so a
/// failover waits for no write. The oldest silo stores the result when all report the same, which then changes nothing for any of them.
/// </summary>
/// <remarks>One caller at a time, except for <see cref="AddTo"/>.</remarks>
/// <param name="book">The book in this process.</param>
/// <param name="calls">Limits the time of each read and write.</param>
/// <param name="time">The clock.</param>
[Unsupervised("Each call is bounded, and the placement job repeats it. A failure makes the node probe itself.")]
internal sealed class AssignmentKeeper<TNode>(BookNode book, BoundedCall calls, TimeProvider time)
    where TNode : notnull
{
    /// <summary>Two groups of silos that do not know of each other replace each other's assignment no more often than this.</summary>
    private static readonly TimeSpan s_repeat = TimeSpan.FromMinutes(1);

    private readonly AssignmentRecord _record = new(() => book.Stores!, book.Partitions);
    private Task _call = Task.CompletedTask;
    private KnownNode<TNode>[] _readFor = [];
    private long _readAt;
    private (ulong Digest, long At)? _written;
    private Assignment? _plan;
    private ulong _digest;

    private long Generation => _record.Last?.Generation ?? 0;

    /// <summary>Adds what the other silos need to know of this one's assignment.</summary>
    public NodeStatus AddTo(NodeStatus status) =>
        status with { Leads = book.Leads(), Generation = Generation, Plan = Volatile.Read(ref _digest) };

    /// <summary>Reads the record if it may have changed. An idle cluster reads it only to notice a loss.</summary>
    public Task RefreshAsync(KnownNode<TNode>[] members, CancellationToken stopping)
    {
        var isDue = !members.SequenceEqual(_readFor) || LatestAmong(members) > Generation
            || time.GetElapsedTime(_readAt) >= ServingTimes.Recheck;
        if (!isDue || !_call.IsCompleted)
            return _call;
        return _call = CallAsync(async abandoned =>
        {
            await _record.ReadAsync(abandoned).ConfigureAwait(false);
            _readFor = members;
            _readAt = time.GetTimestamp();
        }, stopping);
    }

    /// <summary>The member of each partition; empty if there is none.</summary>
    public KnownNode<TNode>[] Place(MemberView<TNode> view)
    {
        _plan = view.Serving.Count > 0 ? Adapt(view.Serving) : null;
        Volatile.Write(ref _digest, _plan?.Digest() ?? 0);
        if (_plan is null)
            return [];
        var nodes = Array.ConvertAll(_plan.Silos, address => view.Serving.Last(each => each.Address == address)); // its latest run
        return Array.ConvertAll(_plan.Places, index => nodes[index]);
    }

    /// <summary>Begins to store the result of <see cref="Place"/>, if that is this silo's task and it is time.</summary>
    public void Store(KnownNode<TNode>[] members, MemberView<TNode> view, KnownNode<TNode> self, CancellationToken stopping)
    {
        if (_plan is not { } plan || view.Serving[0] != self || !_call.IsCompleted)
            return;
        var knowsAll = Array.TrueForAll(members, each => each.Status is not null || each.DoubtedFor >= ServingTimes.Grace);
        var allAgree = view.Serving.All(each => each == self || each.Status!.Plan == _digest);
        if (!knowsAll || !(_record.IsLost || (allAgree && IsWorthStoring(plan, members))))
            return;
        var next = plan with { Generation = Math.Max(Generation, LatestAmong(members)) + 1 };
        _call = CallAsync(async abandoned =>
        {
            await _record.WriteAsync(next, abandoned).ConfigureAwait(false);
            if (ReferenceEquals(_record.Last, next))
                _written = (next.Digest(), time.GetTimestamp());
        }, stopping);
    }

    /// <summary>The last status of a silent member may be from before the record was lost.</summary>
    private static long LatestAmong(KnownNode<TNode>[] members) =>
        members.Where(each => each.SilentFor == TimeSpan.Zero).Max(each => each.Status?.Generation) ?? 0;

    private Assignment Adapt(IReadOnlyList<KnownNode<TNode>> serving)
    {
        string[] addresses = [.. serving.Select(each => each.Address)];
        var last = _record.Last ?? Assignment.Hashed(book.Partitions, addresses, book.Moved);
        return Balancer.Adapt(last, addresses, book.Moved, BuildLeads.Combine(serving.Select(each => each.Status!.Leads), last.Leads));
    }

    /// <summary>A member that only cannot serve stays in the record. It gets the same partitions back, and silos that disagree about it
    /// have nothing to write.</summary>
    private bool IsWorthStoring(Assignment plan, KnownNode<TNode>[] members)
    {
        if (_record.Last is not { } stored || stored.Digest() == _digest)
            return false;
        var isTemporary = plan.Silos.ToHashSet().IsProperSubsetOf(stored.Silos)
            && members.Select(each => each.Address).ToHashSet().IsSupersetOf(stored.Silos);
        var wasReplaced = _written is var (digest, at) && digest == _digest && time.GetElapsedTime(at) < s_repeat;
        return !isTemporary && !wasReplaced;
    }

    private async Task CallAsync(Func<CancellationToken, Task> call, CancellationToken stopping)
    {
        if (await calls.TryAsync(call, stopping).ConfigureAwait(false) is not null)
            book.Serving.Candidacy.NoteFailure();
    }
}

using Daybook.Core.Log;
using Daybook.Scheduling;

namespace Daybook;

/// <summary>
/// Places the partitions of a spread book on the members that can serve them. Each member runs one, and they agree once they have heard
/// the same from each other. Until then leases decide. A subclass names the members and carries the calls between them.
/// </summary>
/// <typeparam name="TNode">Identifies one run of a process. Its text must be the same on all members.</typeparam>
internal abstract class PartitionPlacer<TNode>
    where TNode : notnull
{
    private readonly BookNode _book;
    private readonly TNode _self;
    private readonly MemberSurvey<TNode> _survey;
    private readonly AssignmentKeeper<TNode> _assignment;
    private readonly PartitionMover<TNode> _mover;
    private readonly SinkComparison _sinks = new();
    private volatile bool _isAdmitted;

    protected PartitionPlacer(BookNode book, TNode self, Scheduler scheduler, TimeProvider time)
    {
        (_book, _self, _mover) = (book, self, new PartitionMover<TNode>(book, PrepareAsync));
        var calls = new BoundedCall(scheduler, time);
        _assignment = new AssignmentKeeper<TNode>(book, calls, time);
        _survey = new MemberSurvey<TNode>(book, _assignment, node => new(node, AddressOf(node)), AskAsync, calls, time);
        book.Serving.Exclusion = NotAdmitted();
    }

    /// <summary>The members that get partitions; empty until this one is admitted.</summary>
    public IReadOnlyList<TNode> Serving { get; private set; } = [];

    /// <summary>The member that should have each partition; empty if there is none.</summary>
    public IReadOnlyList<TNode> Places { get; private set; } = [];

    /// <inheritdoc cref="NodeReach.Mismatch"/>
    public string? Mismatch => _book.Serving.Reach.Mismatch;

    /// <summary>Set for good once this node has found that the cluster serves another book.</summary>
    public DaybookException? Refusal { get; private set; }

    /// <summary>Why this node cannot speak for the cluster's book; null if it can.</summary>
    public DaybookException? WhyNotAdmitted => _isAdmitted ? null : Refusal ?? NotAdmitted();

    /// <summary>A node that got partitions during an outage of the sink keeps them while it compares.</summary>
    private NodeStatus Own => _assignment.AddTo(_book.Status) with
    {
        IsAdmitted = _isAdmitted,
        SinkMatch = _book.Serving.Sink.Mark is null || (_sinks.Result == SinkMatch.Unchecked && _book.OwnsAny) ? default : _sinks.Result,
    };

    public static DaybookException OtherBook(Guid? own, Guid? clusters, string member) => new(ErrorCode.OtherBook,
        $"This silo is configured with {(own == clusters ? "a copy of " : "")}book {own}, but its cluster serves book {clusters}, as " +
        $"the silo at {member} reports. Correct the location of this silo's book. To switch the cluster to another book, stop all its " +
        "silos first, or give the new ones another ClusterId.");

    /// <summary>The response to <see cref="RequestStatusAsync"/>.</summary>
    public byte[] Report() => (Refusal is null ? Own : new NodeStatus()).ToBytes();

    /// <summary>The response to <see cref="PrepareAsync"/>.</summary>
    public Task<bool> FollowAsync(PartitionId partition) =>
        _book.Serving.WhyNotReady is null ? _mover.FollowAsync(partition) : Task.FromResult(false);

    /// <summary>One round. Call it about once a second, and when the members change; one caller at a time.</summary>
    /// <param name="nodes">The members including this one, oldest first, and in the same order on each.</param>
    /// <param name="stopping">Ends the round.</param>
    public async Task PlaceAsync(IReadOnlyList<TNode> nodes, CancellationToken stopping)
    {
        var members = Own.Book is null || Refusal is not null ? [] : await _survey.RunAsync(nodes, stopping).ConfigureAwait(false);
        if (Array.Find(members, each => each.Node.Equals(_self)) is not { } self || !await AdmitAsync(members).ConfigureAwait(false))
        {
            _book.Serving.Exclusion = WhyNotAdmitted;
            return;
        }
        self.Heard(Own);
        _sinks.Step(members, Own);
        _book.Serving.FailedWork.HasPeers = members.Length > 1;
        var own = Own;
        self.Heard(own);
        _book.Members = Array.ConvertAll(members, each => each.Status);
        var view = new MemberView<TNode>(members, own);
        var places = Publish(view);
        var mismatch = view.Serving.Contains(self) ? null : view.FindMismatch();
        _book.Serving.Reach = MemberSurvey<TNode>.ReachOf(_self, members) with { Mismatch = mismatch };
        _book.Serving.Exclusion = ExclusionIn(view, self);
        if (members.Length > 1)
            _book.WarmUp();
        _mover.Apply(places, self, view);
        _assignment.Store(members, view, self, stopping);
    }

    /// <summary>Hands all partitions over, after the last round.</summary>
    /// <param name="others">The members that stay.</param>
    /// <param name="keepsIfLast">Whether they stay owned until the book is closed if no member can take them.</param>
    public async Task LeaveAsync(IReadOnlyList<TNode> others, bool keepsIfLast)
    {
        var members = _isAdmitted && others.Count > 0 ? await _survey.RunAsync(others, CancellationToken.None).ConfigureAwait(false) : [];
        if (Publish(new MemberView<TNode>(members, Own)) is var places && !(places is [] && keepsIfLast))
            await _mover.LeaveAsync(places).ConfigureAwait(false);
    }

    /// <summary>Stays the same when the member restarts, so that it gets the partitions that operators have moved to it.</summary>
    protected abstract string AddressOf(TNode node);

    /// <summary>Returns the member's <see cref="Report"/>. It may fail, or never end.</summary>
    protected abstract Task<byte[]> RequestStatusAsync(TNode node);

    /// <summary>Calls the member's <see cref="FollowAsync"/>. Returns false if that fails or takes more than a few seconds.</summary>
    protected abstract Task<bool> PrepareAsync(TNode node, PartitionId partition);

    private async Task<NodeStatus> AskAsync(KnownNode<TNode> member) =>
        member.Node.Equals(_self) ? Own : NodeStatus.Read(await RequestStatusAsync(member.Node).ConfigureAwait(false));

    /// <summary>An admitted node checks again, because two with different books may have founded the cluster at the same time.</summary>
    private async Task<bool> AdmitAsync(KnownNode<TNode>[] members)
    {
        var own = Own;
        if (new MemberView<TNode>(members, own).Reference is not { Status: { } clusters } reference)
            return false;
        if (_isAdmitted ? clusters.Book == own.Book : clusters.HasBookOf(own))
            return _isAdmitted = true;
        if (!clusters.IsAdmitted)
            return false;
        (_isAdmitted, Refusal, Serving, Places) = (false, OtherBook(own.Book, clusters.Book, reference.Address), [], []);
        await _mover.LeaveAsync([]).ConfigureAwait(false);
        return false;
    }

    private KnownNode<TNode>[] Publish(MemberView<TNode> view)
    {
        var places = _assignment.Place(view);
        (Serving, Places) = ([.. view.Serving.Select(each => each.Node)], Array.ConvertAll(places, each => each.Node));
        return places;
    }

    /// <summary>A problem that all members have is no reason to send requests elsewhere.</summary>
    private DaybookException? ExclusionIn(MemberView<TNode> view, KnownNode<TNode> self) =>
        _book.Serving.Problem is { Impairment: >= Impairment.Ledgers } problem
        && (!view.Serving.Contains(self) || (problem.Impairment == Impairment.Coordinator && !_book.OwnsAny))
            ? new DaybookException(ErrorCode.NotOwner, $"This node gets no partitions. {problem.Reason}")
            : null;

    private DaybookException NotAdmitted() => new(ErrorCode.Unavailable,
        "This node has not joined its cluster yet. " +
        (_book.WhyNotOpen?.Message ?? _book.Serving.Problem?.Reason ?? "It is comparing its book with the other silos' book."));
}

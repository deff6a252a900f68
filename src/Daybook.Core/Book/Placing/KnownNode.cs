using Daybook.Core.Log;

namespace Daybook;

/// <summary>What one node knows about a member of its cluster.</summary>
/// <param name="node">Identifies one run of the member's process.</param>
/// <param name="address">Stays the same when it restarts.</param>
internal sealed class KnownNode<TNode>(TNode node, string address)
    where TNode : notnull
{
    /// <summary>How many times longer a member may lack the coordinator while this node's stores are slow.</summary>
    private const int PatienceWhenSlow = 8;

    private volatile NodeStatus? _status;
    private bool _hasResponded;

    public TNode Node => node;

    public string Address => address;

    /// <summary>Its last response; null before the first.</summary>
    public NodeStatus? Status => _status;

    /// <summary>The request for its status that was sent last.</summary>
    public Task Asking { get; set; } = Task.CompletedTask;

    public TimeSpan SilentFor { get; private set; }

    /// <summary>How long it has been silent or without the coordinator, while this node had the coordinator.</summary>
    public TimeSpan DoubtedFor { get; private set; }

    /// <summary>Whether it is among <see cref="BookNode.Suspected"/>.</summary>
    public bool IsSuspected { get; set; }

    public void Heard(NodeStatus status)
    {
        _status = status;
        Volatile.Write(ref _hasResponded, true);
    }

    /// <summary>Ends a round.</summary>
    /// <param name="elapsed">Its duration.</param>
    /// <param name="mayJudge">Whether this node has the coordinator.</param>
    /// <param name="isSlow">Whether this node's stores are slow. The member's may only be a little slower, so it gets more time.</param>
    public void Tick(TimeSpan elapsed, bool mayJudge, bool isSlow)
    {
        var isSilent = !Interlocked.Exchange(ref _hasResponded, false);
        SilentFor = isSilent ? SilentFor + elapsed : TimeSpan.Zero;
        var isDoubted = mayJudge && (isSilent || _status?.Impairment == Impairment.Coordinator);
        DoubtedFor = isDoubted ? DoubtedFor + (isSlow && !isSilent ? elapsed / PatienceWhenSlow : elapsed) : TimeSpan.Zero;
    }
}

namespace Daybook.Core.Model;

/// <summary>The point at which a feature enforces a rule across the aggregates of one type, as unique values do.</summary>
internal interface IStateConstraint
{
    /// <summary>Checks a decision that changes aggregates of that type. It may read other aggregates, add events, or reject it.</summary>
    void Apply(DecisionDraft draft);
}

/// <summary>A decision whose events are folded but not recorded, as an <see cref="IStateConstraint"/> sees it.</summary>
internal sealed class DecisionDraft
{
    private readonly Dictionary<StreamId, (AggregateModel Model, object? Kept)> _locked = [];

    /// <param name="targets">The aggregates that are locked.</param>
    /// <param name="states">Their states before the decision.</param>
    public DecisionDraft(ReadOnlySpan<Target> targets, ReadOnlySpan<StreamState> states)
    {
        for (var i = 0; i < targets.Length; i++)
            _locked[targets[i].Stream] = (targets[i].Model, states[i].State);
    }

    /// <summary>How the book names claims. It does not change during a decision.</summary>
    public required ClaimStage ClaimStage { get; init; }

    /// <summary>The aggregates that get events, with their states in the form in which they are kept.</summary>
    public List<(StreamId Stream, AggregateModel Model, object? Before, object? After)> Changes { get; } = [];

    /// <summary>Events that constraints add, for aggregates that they have read and that get no others.</summary>
    public List<(StreamId Stream, object[] Events)> Added { get; } = [];

    /// <summary>All aggregates that were read.</summary>
    public HashSet<StreamId> Read { get; } = [];

    /// <summary>Aggregates that were read and are not locked. Unless the decision is rejected, it is made again with them.</summary>
    public List<Target> Missing { get; } = [];

    /// <summary>How many reads were only checks. These aggregates do not count against the limit of a transaction.</summary>
    public int Consulted { get; private set; }

    /// <summary>Why the decision must not be carried out; null if it may.</summary>
    public Rejection? Rejection { get; set; }

    /// <summary>Notes the state that the decision gives a locked aggregate.</summary>
    public void Change(StreamId stream, object? after)
    {
        var (model, before) = _locked[stream];
        Changes.Add((stream, model, before, after));
        _locked[stream] = (model, after);
    }

    /// <summary>Reads the state of an aggregate as the decision leaves it.</summary>
    /// <returns>False if the aggregate is <see cref="Missing"/>.</returns>
    public bool TryRead(Target target, out object? state)
    {
        var isLocked = _locked.TryGetValue(target.Stream, out var locked);
        if (Read.Add(target.Stream) && !isLocked)
            Missing.Add(target);
        state = isLocked ? locked.Model.Form.Open(locked.Kept) : null;
        return isLocked;
    }

    /// <summary>The same for an aggregate that will get no event.</summary>
    public bool TryConsult(Target target, out object? state)
    {
        Consulted++;
        return TryRead(target, out state);
    }
}

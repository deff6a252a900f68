namespace Daybook.Core.Model;

/// <summary>
/// Serves the lookups of one call of a handler from the locked states, and notes which aggregates are missing. The notes count whatever the
/// handler does afterwards, even if it catches the exception or rejects the command.
/// </summary>
/// <param name="naming">How the book spells keys.</param>
internal sealed class AggregateLookup(BookNaming naming)
{
    /// <summary>How many lookups of one call may reach new aggregates. Each can cost another call.</summary>
    public const int MaxSteps = 32;

    /// <summary>How many aggregates a query may read, unless a transaction may have more.</summary>
    public const int MaxQueryStreams = 1000;

    private readonly Dictionary<StreamId, object?> _locked = [];
    private TenantScope _scope;
    private int _steps;

    /// <summary>Changes after each call, so that a parameter that has escaped from its handler stops working.</summary>
    public int Call { get; private set; }

    /// <summary>How many aggregates the call may use.</summary>
    public int Limit { get; private set; }

    /// <summary>The aggregates that the command names or has looked up.</summary>
    public HashSet<StreamId> Used { get; } = [];

    /// <summary>Those of them that are not locked.</summary>
    public List<Target> Missing { get; } = [];

    /// <summary>A required aggregate that does not exist.</summary>
    public StreamId? Absent { get; private set; }

    /// <summary>The limit that the call has exceeded, with the remedy.</summary>
    public string? Excess { get; private set; }

    /// <summary>Receives the <see cref="QueuedEvents"/> of the states that are looked up; null if they have none.</summary>
    public List<object>? Queued { get; set; }

    /// <summary>Whether the handler's result or exception does not count.</summary>
    public bool IsVoid => Missing.Count > 0 || Absent is not null || Excess is not null;

    public AggregateLookup Begin(ReadOnlySpan<Target> targets, ReadOnlySpan<StreamState> states, int limit)
    {
        (_scope, Limit) = (targets[0].Model.Codec.Reserved.ScopeOf(targets[0].Stream), limit);
        for (var i = 0; i < targets.Length; i++)
        {
            _locked[targets[i].Stream] = states[i].State;
            if (!targets[i].IsTag)
                Used.Add(targets[i].Stream);
        }
        return this;
    }

    public void End()
    {
        _locked.Clear();
        Used.Clear();
        Missing.Clear();
        Queued = null;
        (Call, _steps, Absent, Excess) = (Call + 1, 0, null, null);
    }

    /// <summary>The aggregate of a key in the command's tenant. In a mixed book, a spelling that is in use comes first.</summary>
    public Target TargetOf<TKey>(AggregateModel model, TKey key) where TKey : notnull
    {
        var target = Under(naming.Default);
        if (!naming.IsMixed || !KeyText.HasTwoSpellings(key) || Used.Contains(target.Stream))
            return target;
        var other = Under(naming.Default == KeyNaming.Exact ? KeyNaming.Preview : KeyNaming.Exact);
        return other.Stream == target.Stream || Used.Contains(other.Stream) ? other
            : naming.Chosen is null ? throw BookNaming.Ambiguous(target.Stream, other.Stream) : target;

        Target Under(KeyNaming spelling) =>
            new Target(model.StreamOf(KeyText.Unboxed(key, spelling)), model, Required: false) { Naming = spelling }.In(_scope);
    }

    /// <summary>One lookup. An optional aggregate that is missing is guessed to be absent, so that the handler can continue.</summary>
    /// <exception cref="LookupEndedException">The handler cannot continue.</exception>
    public TState?[] Step<TState, TKey>(AggregateModel model, ReadOnlySpan<TKey> keys, bool isRequired)
        where TState : class where TKey : notnull
    {
        var (states, isGuess, used) = (new TState?[keys.Length], IsVoid, Used.Count);
        StreamId? lacking = null;
        for (var i = 0; i < keys.Length; i++)
        {
            var target = TargetOf(model, keys[i]);
            if (!Used.Contains(target.Stream))
                Use(target, isFirstOfStep: Used.Count == used, isGuess);
            if ((states[i] = (TState?)HandlerCopies.Open(model, _locked.GetValueOrDefault(target.Stream))) is null)
                lacking ??= target.Stream;
            else if (Queued is not null)
                model.Queues?.Collect(states[i]!, Queued);
        }
        if (!isRequired || lacking is null)
            return states;
        if (!IsVoid)
            Absent = lacking;
        throw new LookupEndedException();
    }

    private void Use(Target target, bool isFirstOfStep, bool isGuess)
    {
        var excess = isFirstOfStep && ++_steps > MaxSteps
            ? $"it makes more than {MaxSteps} lookups. Pass independent keys to GetMany or FindMany, which count once, or split the work."
            : Used.Count < Limit ? null
            : $"it needs more than {Limit} aggregates. Split the work, use a read model, or raise the option " +
                $"{nameof(DaybookOptions.MaxStreamsPerTransaction)}.";
        if (excess is not null)
        {
            Excess = isGuess ? Excess : excess;
            throw new LookupEndedException();
        }
        Used.Add(target.Stream);
        if (!_locked.ContainsKey(target.Stream))
            Missing.Add(target);
    }
}

/// <summary>Unwinds a handler; the <see cref="AggregateLookup"/> has the reason.</summary>
internal sealed class LookupEndedException() : Exception("A lookup has ended this call of the handler. Daybook handles this exception.");

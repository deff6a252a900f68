using System.Collections;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace Daybook.Core.Model;

/// <summary>A command type and the pure function that decides it.</summary>
internal abstract class CommandBinding(Type commandType, IReadOnlyList<AggregateModel> aggregates, AggregateModel[] lookups)
{
    public Type CommandType { get; } = commandType;

    public IReadOnlyList<AggregateModel> Aggregates { get; } = aggregates;

    /// <summary>Those of them that it takes as <see cref="IAggregates{TState}"/>.</summary>
    public AggregateModel[] Lookups { get; } = lookups;

    /// <summary>Whether it is a <c>Read</c> method, whose decision has only a result and is not recorded.</summary>
    public bool IsQuery { get; init; }

    /// <summary>Whether the method returns its events directly.</summary>
    public bool ReturnsEvents { get; init; }

    /// <summary>Whether its handler gets copies of mutable states; set when the model is built.</summary>
    public bool GetsCopies { get; set; }

    /// <summary>The decision that carries the result of a query.</summary>
    public static Decision Answer(object? result) => result is null ? Decision.Nothing : Decision.Nothing.Return(result).Whole!;

    /// <summary>The decision of a handler that returns an event, a tuple or sequence of events, or null for none.</summary>
    public static Decision Emitting(object? events) => events switch
    {
        null => Decision.Nothing,
        ITuple tuple => Decision.EmitAll(Enumerable.Range(0, tuple.Length).Select(i => tuple[i]).OfType<object>()),
        IEnumerable many when !EventTypes.IsNamed(many.GetType()) => Decision.EmitAll(many.Cast<object>()),
        _ => Decision.Emit(events),
    };

    /// <summary>The <see cref="IPrepare{TCommand, TResult}"/> that the handler needs; null for none.</summary>
    public abstract Type? Preparation { get; }

    /// <summary>The type of the prepared value, and what writes it; null for none.</summary>
    public abstract (Type Type, IEventSerializer Serializer)? PreparedValue { get; }

    /// <summary>Whether the handler takes the <see cref="CommandContext"/>, whose time differs between its calls.</summary>
    public abstract bool TakesContext { get; }

    /// <summary>The properties of the command that hold keys of aggregates.</summary>
    public abstract IEnumerable<string> KeyProperties { get; }

    /// <summary>The <see cref="ParameterSlot{TCommand}.KeySource"/> of each parameter that has one, in order.</summary>
    public abstract IEnumerable<(AggregateModel Aggregate, string Source)> KeySources { get; }

    /// <summary>The aggregates that it names by several properties each, and by how many.</summary>
    public abstract IEnumerable<(AggregateModel Aggregate, int Properties)> JoinedKeys { get; }

    /// <summary>The pairs of different aggregates that it always names by the same key, in both orders.</summary>
    public abstract IReadOnlyList<(AggregateModel One, AggregateModel Other)> Twins { get; }

    /// <summary>Whether one of its aggregates has <see cref="AggregateModel.Twins"/>; set when the model is built.</summary>
    public bool TakesTwin { get; set; }

    /// <summary>The timers that make it fail for an aggregate in which they are pending. Set before the book serves the model.</summary>
    public LostTimer[] LostTimers { get; set; } = [];

    /// <summary>What its handler returns beside the events (<see cref="Decision{TResult}"/>); null for nothing.</summary>
    public ResultForm? Result { get; init; }

    /// <summary>Whether each command is decided a second time, to find a handler that is not pure (<see cref="PurityCheck"/>).</summary>
    public bool ChecksPurity { get; set; }

    /// <summary>The handler; null if it was not written as a method, or an earlier release generated its model.</summary>
    public MethodInfo? Method { get; set; }

    /// <summary>Run before the handler, in this order; set when the model is built.</summary>
    public Validation[] Validations { get; set; } = [];

    /// <summary>Names the members that the <see cref="Validations"/> come from.</summary>
    public string[] ValidatedBy { get; set; } = [];

    /// <summary>How its commands are stored and sent; set when the model is built.</summary>
    public CommandForm Form { get; set; } = null!;

    /// <inheritdoc cref="ParameterSlot{TCommand}.HasKeysLike"/>
    public abstract bool HasKeysLike(object key, AggregateModel aggregate);

    public bool AreTwins(AggregateModel one, AggregateModel other) => Twins.Contains((one, other));

    /// <summary>The fingerprint of one of its commands.</summary>
    public abstract ulong FingerprintOfAny(object command);

    /// <summary>This binding with something that watches over the handler.</summary>
    public abstract CommandBinding GuardedBy(IHandlerGuard guard);

    /// <summary>The class that prepares its commands; null for none.</summary>
    public InjectedClass? Preparer { get; protected set; }

    /// <summary>This binding with the class that prepares its commands.</summary>
    public abstract CommandBinding PreparedBy(InjectedClass preparer);

    /// <summary>Calls something generic with the command's type.</summary>
    public abstract TResult Accept<TResult>(ICommandVisitor<TResult> visitor);
}

/// <summary>What is done with a command whose type is known by its binding alone.</summary>
internal interface ICommandVisitor<out TResult>
{
    TResult Visit<TCommand>(CommandBinding<TCommand> binding)
        where TCommand : notnull;
}

/// <summary>Binds commands of one type: which aggregates they name, and how to call the handler with their states.</summary>
/// <param name="slots">The handler's parameters in order; null stands for the <see cref="CommandContext"/>.</param>
/// <param name="aggregates">The aggregates it asks for.</param>
/// <param name="handler">Calls the handler with one argument a slot.</param>
/// <param name="fingerprint">Distinguishes commands under the same id.</param>
internal sealed class CommandBinding<TCommand>(
    IReadOnlyList<ParameterSlot<TCommand>?> slots,
    IReadOnlyList<AggregateModel> aggregates,
    Func<TCommand, object?[], CommandContext, Decision?> handler,
    CommandFingerprint.For<TCommand> fingerprint)
    : CommandBinding(typeof(TCommand), aggregates, [.. slots.Select(slot => slot?.LooksUp).OfType<AggregateModel>()])
    where TCommand : notnull
{
    private readonly bool _isOfCommand = slots.Any(slot => slot is { IsOfCommand: true });
    private readonly bool _hasQueues = aggregates.Any(aggregate => aggregate.Queues is not null);
    private readonly PreparedSlot<TCommand>? _prepared = slots.OfType<PreparedSlot<TCommand>>().FirstOrDefault();
    private ParameterSlot<TCommand>?[] _slots = [.. slots];
    private IHandlerGuard? _guard;

    public override Type? Preparation => _prepared?.Interface;

    public override (Type Type, IEventSerializer Serializer)? PreparedValue => _prepared?.Value;

    public override bool TakesContext { get; } = slots.Contains(null);

    public override IEnumerable<string> KeyProperties => _slots.OfType<KeyedSlot<TCommand>>().SelectMany(slot => slot.Property.Split(", "));

    public override IEnumerable<(AggregateModel Aggregate, string Source)> KeySources =>
        _slots.Select(slot => slot?.KeySource).OfType<(AggregateModel, string)>();

    public override IEnumerable<(AggregateModel Aggregate, int Properties)> JoinedKeys =>
        _slots.OfType<KeyedSlot<TCommand>>().Select(slot => slot.JoinedKey).OfType<(AggregateModel, int)>();

    public override IReadOnlyList<(AggregateModel One, AggregateModel Other)> Twins => field ??= FindTwins();

    /// <summary>Whether its commands need neither a preparation before they are decided, nor a result read afterwards.</summary>
    public bool IsPlain => _prepared is null && Result is null;

    /// <summary>Whether its commands hold keys that the two namings may spell differently.</summary>
    public bool HasTwoSpellings { get; } = slots.Any(slot => slot is { HasTwoSpellings: true });

    /// <summary>What the handler returned for the command of this binding, as an <see cref="EventData"/>; null for nothing.</summary>
    public object? Returned { get; private set; }

    public override bool HasKeysLike(object key, AggregateModel aggregate)
    {
        foreach (var slot in _slots)
        {
            if (slot?.HasKeysLike(key, aggregate) == true)
                return true;
        }
        return false;
    }

    public override ulong FingerprintOfAny(object command) => FingerprintOf((TCommand)command);

    public override CommandBinding GuardedBy(IHandlerGuard guard) => With(binding => binding._guard = guard);

    public override CommandBinding PreparedBy(InjectedClass preparer) => With(binding => binding.Preparer = preparer);

    public override TResult Accept<TResult>(ICommandVisitor<TResult> visitor) => visitor.Visit(this);

    /// <summary>This binding for one command, which keeps the lists of keys that the command holds now, and what was prepared for
    /// it.</summary>
    /// <exception cref="DaybookException">A list of keys cannot be read, or nothing was prepared
    /// (<see cref="ErrorCode.InvalidArgument"/>).</exception>
    public CommandBinding<TCommand> For(TCommand command, CommandOptions options) => _isOfCommand ? BoundTo(command, options) : this;

    /// <summary>This binding for one command whose handler returned a result; null for none.</summary>
    /// <exception cref="DaybookException">It cannot be stored (<see cref="ErrorCode.HandlerFailed"/>).</exception>
    public CommandBinding<TCommand> Returning(object? result)
    {
        object? stored = result is null ? null : Result!.Write(result);
        return With(binding => binding.Returned = stored);
    }

    /// <summary>Has the command prepared, unless it is.</summary>
    /// <returns>Its options with the result.</returns>
    public async ValueTask<CommandOptions> PrepareAsync(
        IInjectedObjects objects, TCommand command, CommandId id, CommandOptions options, CancellationToken cancellationToken)
    {
        if (_prepared is null || options.Headers?.ContainsKey(PreparedAttribute.Header) == true)
            return options;
        var result = await objects.UseAsync(
            Preparer!, preparation => _prepared.PrepareAsync(preparation, command, id, options, cancellationToken)).ConfigureAwait(false);
        return options.With(PreparedAttribute.Header, result);
    }

    /// <summary>Distinguishes a command from another under the same id.</summary>
    public ulong FingerprintOf(TCommand command) => fingerprint.Of(command);

    /// <summary>Adds the aggregates the command names, in the handler's order.</summary>
    /// <exception cref="DaybookException">A key is null, empty or too long (<see cref="ErrorCode.InvalidArgument"/>).</exception>
    public void Collect(TCommand command, List<Target> targets, KeyNaming naming)
    {
        foreach (var slot in _slots)
            slot?.Collect(command, targets, naming);
    }

    /// <summary>The same under the default naming of the book that uses the model.</summary>
    public void Collect(TCommand command, List<Target> targets) => Collect(command, targets, Aggregates[0].Naming);

    /// <summary>Calls the handler. Its exceptions come out as <see cref="ErrorCode.HandlerFailed"/> (invariant J7).</summary>
    /// <param name="command">The command.</param>
    /// <param name="states">The states of the collected aggregates, null where one is absent.</param>
    /// <param name="context">What else it may know.</param>
    /// <param name="lookup">Serves the handler's lookups; null if it has none.</param>
    /// <returns>Null if a lookup has ended the call.</returns>
    public Decision? Decide(TCommand command, ReadOnlySpan<StreamState> states, CommandContext context, AggregateLookup? lookup = null)
    {
        var decision = Call(command, states, context, lookup);
        if (ChecksPurity && !IsQuery && lookup is not { IsVoid: true })
            PurityCheck.Run(typeof(TCommand), Aggregates[0].Codec, decision!, Call(command, states, context, lookup) ?? Decision.Nothing);
        return decision;
    }

    private Decision? Call(TCommand command, ReadOnlySpan<StreamState> states, CommandContext context, AggregateLookup? lookup)
    {
        _guard?.Enter();
        var arguments = ThreadBuffers.Arguments(_slots.Length);
        try
        {
            var next = 0;
            for (var i = 0; i < arguments.Length; i++)
                arguments[i] = _slots[i]?.Bind(command, states, ref next) ?? (lookup is null ? null : _slots[i]?.Bind(lookup));
            var queued = _hasQueues ? QueuedIn(arguments) : null;
            lookup?.Queued = queued;
            var decision = Validate(command, arguments, context) ?? handler(command, arguments, context)
                ?? throw new InvalidOperationException("it returned no decision");
            _guard?.Succeeded();
            return queued is null ? decision : QueuedEvents.Without(decision, queued);
        }
        catch (Exception) when (lookup is { IsVoid: true })
        {
            return null;
        }
        catch (Exception e)
        {
            _guard?.Failed(Aggregates[0].Codec.Transform.MaskOf(command)(ExceptionText.Of(e)));
            var why = e is TypeInitializationException ? ExceptionText.Describe(e) : ExceptionText.Of(e); // its message has no cause
            throw new DaybookException(ErrorCode.HandlerFailed, $"The handler of '{typeof(TCommand)}' failed: {why}", e);
        }
        finally
        {
            Array.Clear(arguments);
        }
    }

    private Rejection? Validate(TCommand command, object?[] arguments, CommandContext context)
    {
        foreach (var validation in Validations)
        {
            if (validation(command, arguments, context) is { } rejection)
                return rejection;
        }
        return null;
    }

    /// <summary>The events that the fold has left in the queues of the handler's states.</summary>
    private List<object> QueuedIn(object?[] arguments)
    {
        List<object> queued = [];
        foreach (var argument in arguments.Concat(arguments.OfType<IDictionary>().SelectMany(many => many.Values.Cast<object?>())))
            Aggregates.FirstOrDefault(aggregate => aggregate.StateType.IsInstanceOfType(argument))?.Queues?.Collect(argument!, queued);
        return queued;
    }

    /// <summary>The handler was left behind, since it did not return in time.</summary>
    public void HasHung() => _guard?.Failed("It did not return in time.");

    private List<(AggregateModel, AggregateModel)> FindTwins()
    {
        List<(AggregateModel, AggregateModel)> twins = [];
        foreach (var first in _slots)
        {
            foreach (var second in _slots)
            {
                if (first?.KeySource is not { } one || second?.KeySource is not { } other)
                    continue;
                if (one.Source == other.Source && one.Aggregate != other.Aggregate)
                    twins.Add((one.Aggregate, other.Aggregate));
            }
        }
        return twins;
    }

    // Apart from its caller, where the captured variables would cost every command an object.
    private CommandBinding<TCommand> BoundTo(TCommand command, CommandOptions options) =>
        With(binding => binding._slots = [.. _slots.Select(slot => slot?.For(command, options))]);

    private CommandBinding<TCommand> With(Action<CommandBinding<TCommand>> change)
    {
        var changed = (CommandBinding<TCommand>)MemberwiseClone();
        change(changed);
        return changed;
    }
}

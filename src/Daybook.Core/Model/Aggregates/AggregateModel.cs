using System.Reflection;
using System.Text;

namespace Daybook.Core.Model;

/// <summary>
/// How a state type folds events, found by convention: <c>static TState Create(TEvent)</c> for a first event and
/// <c>TState Apply(TEvent)</c> for the later ones. <c>TEvent</c> is an event type or the base of several.
/// </summary>
internal sealed class AggregateModel
{
    private readonly FoldMethods<Func<object, object>> _creates;
    private readonly FoldMethods<Func<object, object, object>> _applies;
    private readonly StreamNames _names;

    /// <param name="stateType">The state.</param>
    /// <param name="category">The category of its streams.</param>
    /// <param name="creates">Make the first state.</param>
    /// <param name="applies">Change a state.</param>
    public AggregateModel(Type stateType, string category, FoldMethods<Func<object, object>> creates,
        FoldMethods<Func<object, object, object>> applies)
    {
        (StateType, Category, _creates, _applies) = (stateType, category, creates, applies);
        (_names, Spent) = (new StreamNames(Category), new SpentStates(this));
        IsOverwritten = stateType.GetCustomAttribute<OverwrittenAttribute>() is not null;
        if (_creates.Parameters.Count == 0)
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"'{stateType}' has no 'public static {stateType.Name} Create(TEvent)' and no public constructor that takes an " +
                "event with [EventType], so no event can create it.");
    }

    public Type StateType { get; }

    public string Category { get; }

    /// <inheritdoc cref="OverwrittenAttribute"/>
    public bool IsOverwritten { get; }

    /// <summary>Whether it is stored with its private members (<see cref="PrivateMembers"/>), and every use of it gets a copy.</summary>
    public bool IsPlainClass { get; set; }

    /// <summary>Receives the key when a state is created; null if nothing does.</summary>
    public IdProperty? Id { get; set; }

    /// <summary>The types of the keys by which commands and tags name it; several in one entry where they form a key together.</summary>
    public List<Type[]> KeyTypes { get; } = [];

    /// <summary>Describe the properties and fixed keys that name it.</summary>
    public List<Func<KeyUse>> KeyUses { get; } = [];

    /// <summary>How states are kept between events; chosen when the model is built.</summary>
    public StateForm Form { get; private set; } = StateForm.AsObjects;

    /// <inheritdoc cref="SpentStates"/>
    public SpentStates Spent { get; }

    /// <summary>Reads and writes the events: the codec of the model that the aggregate belongs to.</summary>
    public EventCodec Codec { get; private set; } = null!;

    /// <summary>Routes the events of commands that name this aggregate first; null if they go only where they are emitted.</summary>
    public IEventRouter? Router { get; set; }

    /// <summary>Checks each decision that changes such an aggregate; null for none.</summary>
    public IStateConstraint? Constraint { get; set; }

    /// <summary>What its states depend on besides the journal; null for nothing.</summary>
    public FoldDependency? Dependency { get; set; }

    /// <summary>The stored names of events that a feature adds to its streams and readers do not see; null for none.</summary>
    public IReadOnlySet<string>? TrailingEvents { get; set; }

    /// <summary>The aggregates that can hold its timers, because a handler without the edition takes or took both under one key.
    /// </summary>
    public List<AggregateModel> Twins { get; } = [];

    /// <summary>The default naming of the book that uses it; exact until that book is open.</summary>
    public KeyNaming Naming { get; private set; }

    /// <summary>Identifies the code that makes its states. It does not change once the book serves the model.</summary>
    public FoldIdentity Fold { get; set; } = FoldIdentity.Unknown;

    /// <summary>Is stored with a state. The upper half identifies the shape, and the lower half also the fold.</summary>
    public long Fingerprint => ShapeFingerprint ^ Fold.Written;

    /// <summary>The fingerprint that the book records with the shape. It is the same at every start of a release.</summary>
    public long RecordedFingerprint => ShapeFingerprint ^ (Fold.Unverified ?? Fold.Written);

    /// <summary>Identifies the shape alone. 0.1.0 and 0.2.0 wrote it into snapshots, so their fold is 0.</summary>
    public long ShapeFingerprint => field != 0 ? field : field = StateFingerprint.Of(StateType, IsPlainClass);

    /// <summary>The fingerprint that 0.1.0-preview wrote into snapshots of this shape.</summary>
    public long PreviewFingerprint => field != 0 ? field : field = StateFingerprint.OfPreview(StateType);

    /// <summary>The types that the state's methods take: event types, and bases of event types.</summary>
    public IEnumerable<Type> Parameters => _creates.Parameters.Concat(_applies.Parameters).Distinct();

    /// <summary>Makes it part of a model.</summary>
    public void Complete(StateForm form, EventCodec codec) => (Form, Codec, Naming) = (form, codec, KeyNaming.Exact);

    /// <summary>Makes it follow the rules of a book that 0.1.0-preview created.</summary>
    public void FollowPreview() => (Naming, Form) = (KeyNaming.Preview, Form.KeepingComparers());

    /// <summary>Whether an aggregate of another model makes the same states of the same events.</summary>
    public bool FoldsLike(AggregateModel other) => StateType == other.StateType && other.Trusts(Fingerprint)
        && Codec.ReadsLike(other.Codec, type => Parameters.Any(parameter => parameter.IsAssignableFrom(type)));

    /// <summary>The fold that made a stored state; null if the state has another shape.</summary>
    public uint? FoldOf(long fingerprint) => (fingerprint ^ ShapeFingerprint) is var fold && fold >>> 32 == 0 ? (uint)fold : null;

    /// <summary>Whether a stored state is the one that this model would make of the events. Ask before using any stored state.</summary>
    public bool Trusts(long fingerprint) => FoldOf(fingerprint) is { } fold && Fold.Matches(fold);

    /// <summary>Whether a stored state that is not trusted can be used all the same, because its events are gone.</summary>
    public bool CanReplaceEvents(ReadOnlyMemory<byte> state, long fingerprint) => Form.IsStored
        && (FoldOf(fingerprint) is not null || Form.CanReplaceEvents(state, fingerprint, fingerprint == PreviewFingerprint));

    /// <summary>Whether the state has a method for an event type.</summary>
    public bool Knows(Type eventType) => Creates(eventType) || Applies(eventType);

    /// <summary>Whether the state has a method for an event type, other than one that takes any object.</summary>
    public bool Expects(Type eventType) =>
        (_creates.ParameterFor(eventType) ?? typeof(object)) != typeof(object)
        || (_applies.ParameterFor(eventType) ?? typeof(object)) != typeof(object);

    /// <summary>Whether the state has a <c>Create</c> method for an event type.</summary>
    public bool Creates(Type eventType) => _creates.ParameterFor(eventType) is not null;

    /// <summary>Whether the state has an <c>Apply</c> method for an event type.</summary>
    public bool Applies(Type eventType) => _applies.ParameterFor(eventType) is not null;

    /// <summary>Whether events of a type go to a method with that parameter.</summary>
    public bool Calls(Type parameter, Type eventType) =>
        _creates.ParameterFor(eventType) == parameter || _applies.ParameterFor(eventType) == parameter;

    /// <summary>The category of a state type.</summary>
    public static string CategoryOf(Type stateType) => stateType.GetCustomAttribute<AggregateAttribute>()?.Category
        ?? KebabCase(stateType.Name);

    public StreamId StreamOf(string key) => _names.Of(key);

    /// <summary>The state after an event, both in the form in which states are kept. Pure as far as the user's methods are.</summary>
    /// <param name="kept">The state before, then the state after; null when there is none.</param>
    /// <param name="event">The event as it is read from the journal.</param>
    /// <param name="stream">The aggregate's stream.</param>
    /// <returns>False when no method takes the event, which leaves the state as it is.</returns>
    public bool TryFold(ref object? kept, object @event, StreamId stream)
    {
        var state = Form.Open(kept);
        if (!TryFoldOpen(ref state, @event))
            return false;
        if (kept is null && Id is not null && state is not null)
            state = Id.Fill(state, Codec.Reserved.ScopeOf(stream).Local(stream).Value[(Category.Length + 1)..]);
        kept = Form.Keep(state);
        return true;
    }

    /// <summary>The state after a stored event. One that the book ignores leaves it as it is.</summary>
    /// <param name="kept">The state before, then the state after; null when there is none.</param>
    /// <param name="recorded">The event.</param>
    /// <returns>False when no method takes the event.</returns>
    /// <exception cref="DaybookException">The event cannot be read.</exception>
    public bool TryFold(ref object? kept, RecordedEvent recorded) =>
        Codec.IsIgnored(recorded.Type) || TryFold(ref kept, Codec.Read(recorded.Type, recorded.Data.Span), recorded.Stream);

    /// <summary>The state after an event, as the user's methods return it.</summary>
    public bool TryFoldOpen(ref object? state, object @event)
    {
        if (state is null)
        {
            if (_creates.For(@event.GetType()) is not { } create)
                return false;
            state = create(@event);
        }
        else
        {
            if (_applies.For(@event.GetType()) is not { } apply)
                return false;
            state = apply(state, @event);
        }
        return true;
    }

    /// <summary>A name as categories are written.</summary>
    public static string KebabCase(string name)
    {
        var text = new StringBuilder(name.Length + 4);
        foreach (var c in name)
        {
            if (char.IsUpper(c) && text.Length > 0)
                text.Append('-');
            text.Append(char.ToLowerInvariant(c));
        }
        return text.ToString();
    }
}

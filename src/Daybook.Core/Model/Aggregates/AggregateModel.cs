using System.Reflection;
using System.Text;
using Daybook.Generated;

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
        Queues = QueuedEvents.Of(stateType);
        if (_creates.Parameters.Count == 0)
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"'{stateType}' has no 'public static {stateType.Name} Create(TEvent)' and no public constructor that takes an " +
                "event with [EventType], so no event can create it.");
    }

    public Type StateType { get; }

    public string Category { get; }

    /// <inheritdoc cref="OverwrittenAttribute"/>
    public bool IsOverwritten { get; }

    /// <summary>Whether it is stored with its private members (<see cref="PrivateMembers"/>).</summary>
    public bool IsPlainClass { get; set; }

    /// <inheritdoc cref="StateConventions"/>
    public StateConventions Conventions { get; set; } = StateConventions.None;

    /// <summary>Whether it has members that the serializer ignores. They keep the values that the events gave them.</summary>
    public bool KeepsIgnoredMembers { get; set; }

    /// <summary>The name of such a member that the fold uses; null if it uses none.</summary>
    public string? IgnoredInFold { get; set; }

    /// <summary>Null if its states cannot queue events.</summary>
    public QueuedEvents? Queues { get; }

    /// <summary>Whether its <c>Create</c> and <c>Apply</c> methods are called with an <see cref="EventWithContext"/>.</summary>
    public bool WrapsEvents { get; set; }

    /// <summary>Whether a fold may read the metadata of its <see cref="EventContext"/>, which callers otherwise leave null.</summary>
    public bool MethodsNeedMetadata => WrapsEvents || Conventions.Deletions is not null;

    /// <summary>Whether its methods or an upcast may read metadata, so that no event can be folded without it.</summary>
    public bool NeedsMetadata => MethodsNeedMetadata || Codec.UpcastsTakeContext;

    /// <summary>The types of the keys by which commands and tags name it; several in one entry where they form a key together.</summary>
    public List<Type[]> KeyTypes { get; } = [];

    /// <summary>Describe the properties and fixed keys that name it.</summary>
    public List<Func<KeyUse>> KeyUses { get; } = [];

    /// <summary>The properties of commands and events that name it.</summary>
    public List<(Type Owner, string Name)> KeyProperties { get; } = [];

    /// <summary>Why commands cannot name it, as after a rollback to other keys; null if they can. Set before the book serves the model.
    /// </summary>
    public string? WhyKeysAreOutdated { get; set; }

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

    /// <summary>The aggregates that can hold its timers, because a handler of an earlier release took both under one key.</summary>
    public List<AggregateModel> Twins { get; } = [];

    /// <summary>The default naming of the book that uses it; exact until that book is open.</summary>
    public KeyNaming Naming { get; private set; }

    /// <summary>Identifies the code that makes its states. It does not change once the book serves the model.</summary>
    public FoldIdentity Fold { get; set; } = FoldIdentity.Unknown;

    /// <summary>The <see cref="Fold"/> without its <see cref="FoldSurroundings"/>.</summary>
    public FoldIdentity BuiltFold { get; set; } = FoldIdentity.Unknown;

    /// <summary>Is stored with a state. The upper half identifies the shape, and the lower half also the fold.</summary>
    public long Fingerprint => ShapeFingerprint ^ Fold.Written;

    /// <summary>The fingerprint that the book records with the shape. It is the same at every start of a release.</summary>
    public long RecordedFingerprint => ShapeFingerprint ^ Fold.Recorded;

    /// <summary>Identifies the shape alone. 0.1.0 and 0.2.0 wrote it into snapshots, so their fold is 0.</summary>
    public long ShapeFingerprint => field != 0 ? field : field = StateFingerprint.Of(StateType, IsPlainClass);

    /// <summary>The fingerprint that 0.1.0-preview wrote into snapshots of this shape.</summary>
    public long PreviewFingerprint => field != 0 ? field : field = StateFingerprint.OfPreview(StateType);

    /// <summary>The types that the state's methods take: event types, and bases of event types.</summary>
    public IEnumerable<Type> Parameters =>
        _creates.Parameters.Concat(_applies.Parameters).Concat(Conventions.Deletions?.Parameters ?? []).Distinct();

    /// <summary>Makes it part of a model.</summary>
    public void Complete(StateForm form, EventCodec codec) => (Form, Codec, Naming) = (form, codec, KeyNaming.Exact);

    /// <summary>Makes it follow the rules of a book that 0.1.0-preview created.</summary>
    public void FollowPreview() => Naming = KeyNaming.Preview;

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

    /// <summary>Whether the state has an <c>Apply</c> or <c>ShouldDelete</c> method for an event type.</summary>
    public bool Applies(Type eventType) => (_applies.ParameterFor(eventType) ?? Conventions.Deletions?.ParameterFor(eventType)) is not null;

    /// <summary>Whether events of a type go to a method with that parameter.</summary>
    public bool Calls(Type parameter, Type eventType) =>
        _creates.ParameterFor(eventType) == parameter || _applies.ParameterFor(eventType) == parameter
        || Conventions.Deletions?.ParameterFor(eventType) == parameter;

    /// <summary>The category of a state type.</summary>
    public static string CategoryOf(Type stateType) => stateType.GetCustomAttribute<AggregateAttribute>()?.Category
        ?? KebabCase(stateType.Name);

    /// <summary>The categories of other aggregates that start with this one and a slash.</summary>
    public string[] NestedCategories { get; set; } = [];

    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the key makes no name, or that of a stream of another
    /// category.</exception>
    public StreamId StreamOf(string key)
    {
        var stream = _names.Of(key);
        foreach (var nested in NestedCategories)
        {
            if (stream.KeyAfter(nested) is not null)
                throw KeyText.Bad($"The key '{key}' of '{StateType}' names the stream '{stream}', which belongs to the category " +
                    $"'{nested}'. Use another key.");
        }
        return stream;
    }

    /// <exception cref="DaybookException"><see cref="ErrorCode.Unavailable"/>: see <see cref="WhyKeysAreOutdated"/>.</exception>
    public void RequireCurrentKeys()
    {
        if (WhyKeysAreOutdated is not null)
            throw new DaybookException(ErrorCode.Unavailable, WhyKeysAreOutdated);
    }

    /// <summary>The state after an event, both in the form in which states are kept. Pure as far as the user's methods are.</summary>
    /// <param name="kept">The state before, then the state after; null when there is none.</param>
    /// <param name="event">The event as it is read from the journal.</param>
    /// <param name="context">Its stream and version, and its metadata if the <see cref="MethodsNeedMetadata"/>.</param>
    /// <param name="isPrivate">Whether the state is the caller's result of an earlier call, which nobody else has seen. It is then
    /// changed in place, and is useless after an exception.</param>
    /// <returns>False when no method takes the event, which leaves the state as it is, apart from its version.</returns>
    public bool TryFold(ref object? kept, object @event, in EventContext context, bool isPrivate = false)
    {
        var isNew = kept is null;
        var methods = MethodsFor(@event.GetType(), isNew);
        if (methods is { Create: null, Apply: null, MayDelete: false })
        {
            Skip(ref kept, context, isPrivate);
            return false;
        }
        var before = Form.OpenToFold(kept, isPrivate);
        var state = Call(methods, before, @event, context);
        if (state is not null && state != before)
            state = Form.Detach(state, isNew);
        kept = Form.Keep(state is null ? null : Stamp(state, context, isNew));
        return true;
    }

    /// <summary>The state after a stored event. One that the book ignores changes only its version.</summary>
    /// <param name="kept">The state before, then the state after; null when there is none.</param>
    /// <param name="recorded">The event.</param>
    /// <param name="isPrivate">Whether the state is the caller's result of an earlier call, which nobody else has seen.</param>
    /// <returns>False when no method takes the event.</returns>
    /// <exception cref="DaybookException">The event cannot be read.</exception>
    public bool TryFold(ref object? kept, RecordedEvent recorded, bool isPrivate = false)
    {
        var context = new EventContext(recorded.Stream, recorded.Version, recorded.Metadata);
        if (Codec.IsIgnored(recorded.Type))
        {
            Skip(ref kept, context, isPrivate);
            return true;
        }
        var @event = Codec.Read(recorded);
        return Fold.MayHaveLostComparer ? TryFoldLeniently(ref kept, @event, context) : TryFold(ref kept, @event, context, isPrivate);
    }

    /// <summary>Gives its key and version to a state that was just read from the snapshot of another fold.</summary>
    public object Stamped(object kept, StreamId stream, long version) =>
        Form.Keep(Stamp(Form.OpenToFold(kept, isPrivate: true)!, new(stream, new StreamVersion(version), null!), isNew: true))!;

    /// <summary>Passes an event that no method takes.</summary>
    public void Skip(ref object? kept, in EventContext context, bool isPrivate)
    {
        if (kept is not null && Conventions.Version is not null)
            kept = Form.Keep(Stamp(Form.OpenToFold(kept, isPrivate)!, context, isNew: false));
    }

    /// <summary>The state after an event, as the user's methods return it.</summary>
    public object? FoldOpen(object? state, object @event, in EventContext context) =>
        Call(MethodsFor(@event.GetType(), isNew: state is null), state, @event, context);

    private object? Call(in EventMethods methods, object? state, object @event, in EventContext context)
    {
        if (Queues is not null)
            @event = ShallowCopy.Of(@event); // a handler may emit the same instance again, and that is not the queued one
        var given = WrapsEvents ? new EventWithContext(@event, context) : @event;
        if (methods.Create is not null)
            return methods.Create(given);
        if (state is null && methods.Apply is not null)
            state = Conventions.Fallback!.Invoke(BindingFlags.DoNotWrapExceptions, null, null, null);
        if (state is null || Conventions.Deletions?.For(@event.GetType())?.Invoke(state, @event, context) == true)
            return null;
        return methods.Apply is null ? state : methods.Apply(state, given);
    }

    /// <summary>0.5.0 may have recorded an event that a comparer rejects as a duplicate. The state then loses its comparers too.</summary>
    private bool TryFoldLeniently(ref object? kept, object @event, in EventContext context)
    {
        try
        {
            return TryFold(ref kept, @event, context);
        }
        catch (ArgumentException) when (kept is not null)
        {
            kept = Form.Keep(Form.Read(Form.Serialized(Form.Open(kept)!)));
            return TryFold(ref kept, @event, context);
        }
    }

    private EventMethods MethodsFor(Type eventType, bool isNew)
    {
        if (!isNew)
            return new(null, _applies.For(eventType), MayDelete: Conventions.Deletions?.For(eventType) is not null);
        var create = _creates.For(eventType);
        var startsEmpty = create is null && Conventions.Fallback is not null;
        return new(create, startsEmpty ? _applies.For(eventType) : null, MayDelete: false);
    }

    private object Stamp(object state, in EventContext context, bool isNew)
    {
        var id = Conventions.Id?.IsDue(state, isNew) == true ? Conventions.Id : null;
        var version = Conventions.Version;
        if (id is null && version is null)
            return state;
        state = Form.ToChange(state);
        id?.Set(state, Codec.Reserved.ScopeOf(context.Stream).Local(context.Stream).Value[(Category.Length + 1)..]);
        version?.Set(state, context.Version.Value);
        return state;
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

    /// <summary>The methods that take one event.</summary>
    private readonly record struct EventMethods(Func<object, object>? Create, Func<object, object, object>? Apply, bool MayDelete);
}

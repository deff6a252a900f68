using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Text.Json.Serialization.Metadata;
using Daybook.Core.Serialization;

namespace Daybook.Core.Model;

/// <summary>Collects handlers, aggregates, event types and upcasts, and refuses what contradicts itself. <see cref="ModelInspector"/> finds
/// them by reflection, or the source generator has written their registration.</summary>
internal sealed class BookModelBuilder
{
    private readonly Dictionary<Type, CommandBinding> _commands = [];
    private readonly Dictionary<Type, CommandBinding> _queries = [];
    private readonly Dictionary<Type, object> _handlers = [];
    private readonly Dictionary<Type, AggregateModel> _aggregates = [];
    private readonly HashSet<AggregateModel> _engineAggregates = [];
    private readonly Dictionary<string, Type> _events = new(StringComparer.Ordinal);
    private readonly HashSet<string> _ignored = new(StringComparer.Ordinal) { OperatorAction.Type };
    private readonly HashSet<Type> _unchanging = [];
    private readonly Dictionary<Type, UpcastStep> _upcasts = [];
    private readonly Dictionary<Type, Type> _upcastTypes = [];
    private readonly List<EventUpcast> _declaredUpcasts = [];
    private readonly List<IJsonTypeInfoResolver> _json = [];
    private readonly List<InjectedClass> _behaviors = [];
    private readonly Preparations _preparations = new();
    private readonly IModelFeature[] _features;

    /// <param name="features">Contribute to the model, in this order.</param>
    public BookModelBuilder(params IModelFeature[] features)
    {
        _features = features;
        foreach (var feature in features)
            feature.Describe(Types);
    }

    public IEventSerializer? Serializer { get; set; }

    /// <summary>Watches over the handlers that are added from now on, by the type of their command; null for no guard.</summary>
    public Func<Type, IHandlerGuard>? Guard { get; set; }

    /// <summary>Supplies the behaviours and preparations that are added from now on with what they need; null for the container of the
    /// host.</summary>
    public IServiceProvider? Services { get; set; }

    /// <summary>Which keys belong to tenants.</summary>
    public ReservedKeys Reserved { get; set; }

    /// <summary>What is known of the types that are stored.</summary>
    public ExaminedTypes Types { get; } = new();

    /// <summary>The types of the commands that have a handler.</summary>
    public IEnumerable<Type> Commands => _commands.Keys;

    /// <summary>The names of the event types.</summary>
    public IEnumerable<string> Events => _events.Keys;

    /// <summary>The event types by their stored names.</summary>
    public IReadOnlyDictionary<string, Type> EventTypes => _events;

    public IReadOnlyCollection<AggregateModel> Aggregates => _aggregates.Values;

    /// <summary>The handlers.</summary>
    public IReadOnlyCollection<CommandBinding> Bindings => _commands.Values;

    /// <summary>The source-generated contexts.</summary>
    public IReadOnlyList<IJsonTypeInfoResolver> Json => _json;

    public void AddJson(IJsonTypeInfoResolver resolver) => _json.Add(resolver);

    /// <summary>Folds every event a second time from its stored form and compares. Default: in a debug build of the engine.</summary>
#if DEBUG
    public bool ChecksFolds { get; set; } = true;
#else
    public bool ChecksFolds { get; set; }
#endif

    /// <summary>Decides every command a second time and compares.</summary>
    public bool ChecksPurity { get; set; }

    /// <summary>Whether the book writes snapshots as streams grow. If not, its states need not survive being stored.</summary>
    public bool WritesSnapshots { get; set; } = true;

    public ModelWarnings Warnings { get; } = new();

    public ModelMistakes Mistakes { get; } = new();

    public SkippedHandlers Skipped { get; } = new();

    public UnregisteredClasses Unregistered { get; } = new();

    /// <summary>The event types that came with an assembly. A state must take each, unless it is loose or upcast.</summary>
    public HashSet<Type> FoundEvents { get; } = [];

    /// <summary>The event types that were registered one by one. No state has to take them.</summary>
    public HashSet<Type> LooseEvents { get; } = [];

    /// <inheritdoc cref="BookModel.RawNames"/>
    public HashSet<string> RawNames { get; } = new(StringComparer.Ordinal);

    /// <summary>Whether it may lack some of the application's registrations, such as upcasts, as in a scenario or the tool.</summary>
    public bool IsPartial { get; set; }

    /// <summary>Whether the process only sends commands, and so runs no reactions and stores nothing.</summary>
    public bool IsClient { get; set; }

    /// <summary>Whether handlers may schedule commands.</summary>
    public bool HasTimers { get; set; }

    /// <summary>Whether commands wait in an outbox. They are stored and checked like those of timers.</summary>
    public bool HasOutbox { get; set; }

    /// <summary>The changes of shapes that are accepted, and later the shapes that the book has recorded.</summary>
    public KnownShapes Shapes { get; } = new();

    /// <summary>The stored names that other packages make from the application's code.</summary>
    public List<KeyShape> HostKeys { get; } = [];

    /// <inheritdoc cref="ModelShapes.IsTrial"/>
    public bool IsTrial { get; set; }

    /// <summary>One of its features, to change its settings.</summary>
    public T Feature<T>()
        where T : IModelFeature => _features.OfType<T>().First();

    /// <summary>Adds a behaviour after those that were added before.</summary>
    public void AddBehavior([DynamicallyAccessedMembers(InjectedClass.Needed)] Type behavior, bool isScoped = false)
    {
        if (_behaviors.Exists(other => other.Type == behavior))
            throw new DaybookException(ErrorCode.InvalidArgument, $"The behaviour '{behavior}' was added twice.");
        if (new BehaviorRole(behavior).Declared is null)
            throw new DaybookException(ErrorCode.InvalidArgument, $"The behavior '{behavior}' does not say whether it checks access. " +
                "Mark it with [Authorizes] if a retry must not get past its failures, and otherwise with [Authorizes(false)].");
        Unregistered.Known.Add(behavior);
        _behaviors.Add(new InjectedClass(behavior, Services, isScoped));
    }

    /// <summary>Adds a class that prepares commands.</summary>
    public void AddPreparation([DynamicallyAccessedMembers(Preparations.Needed)] Type preparation, bool isScoped = false) =>
        _preparations.Add(new InjectedClass(preparation, Services, isScoped), Preparations.InterfacesOf(preparation));

    /// <summary>Whether a handler was added before, so that adding it again changes nothing.</summary>
    /// <param name="command">The type of its commands.</param>
    /// <param name="handler">What it was written as: its code, or its declaration as a text.</param>
    public bool HasHandler(Type command, object handler) => _handlers.TryGetValue(command, out var known)
        && (known.Equals(handler) || ((known is string || handler is string) && known.ToString() == handler.ToString()));

    /// <summary>Adds a handler.</summary>
    /// <param name="binding">How its commands are decided.</param>
    /// <param name="handler">What it was written as.</param>
    /// <param name="declarer">Its class; null in a model that an earlier release generated.</param>
    /// <exception cref="DaybookException">Another handler takes the same commands.</exception>
    public void AddHandler(CommandBinding binding, object handler, Type? declarer)
    {
        var method = TypeReflection.IsSupported && handler is HandlerCode code ? code.Source as MethodInfo
            : declarer is null ? null : HandlerConventions.Find(binding, declarer);
        if (_commands.TryGetValue(binding.CommandType, out var rival) && rival.ReturnsEvents != binding.ReturnsEvents)
        {
            if ((binding.ReturnsEvents ? method : rival.Method) is { } overruled)
                Skipped.AddOverruled(overruled, binding.CommandType);
            if (binding.ReturnsEvents)
                return;
            _handlers.Remove(binding.CommandType);
            _commands.Remove(binding.CommandType);
        }
        if (_handlers.TryGetValue(binding.CommandType, out var other))
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"Two handlers take commands of type '{binding.CommandType}': {other} and {handler}. Remove one of them.");
        if (binding.Lookups.Length == binding.Aggregates.Count || binding is { IsQuery: true, Preparation: not null })
            throw new DaybookException(ErrorCode.InvalidArgument, $"The handler {handler} cannot be used: " +
                (binding.Lookups.Length < binding.Aggregates.Count
                    ? "a query has no [Prepared] parameter. Put the value into the query."
                    : "it only looks aggregates up. Take the first one as a state parameter."));
        _handlers.Add(binding.CommandType, handler);
        var added = Guard is null ? binding : binding.GuardedBy(Guard(binding.CommandType));
        added.Method = method;
        (binding.IsQuery ? _queries : _commands).Add(binding.CommandType, added);
    }

    /// <summary>The aggregate of a state type; null for one that was not added.</summary>
    public AggregateModel? AggregateOf(Type state) => _aggregates.GetValueOrDefault(state);

    /// <summary>Adds an aggregate, whose events are added apart.</summary>
    /// <exception cref="DaybookException">Its category names no streams, or is that of another.</exception>
    public void AddAggregate(AggregateModel model)
    {
        _ = model.StreamOf("key");
        if (_aggregates.Values.FirstOrDefault(x => x.Category == model.Category) is { } twin)
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"The aggregates '{twin.StateType}' and '{model.StateType}' have the same category '{model.Category}'; name one with " +
                "[Aggregate].");
        model.Conventions = StateConventions.Of(model);
        _aggregates.Add(model.StateType, model);
    }

    /// <summary>Adds an aggregate that a feature keeps for itself. Handlers and queries cannot name it.</summary>
    public void AddEngineAggregate(AggregateModel model) => _engineAggregates.Add(model);

    /// <summary>Whether states must have a method for an event type.</summary>
    public bool ChangesState(Type type) => !_unchanging.Contains(type);

    public void AddEvent(Type type)
    {
        if (type.GetCustomAttribute<EventTypeAttribute>() is not { } named)
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"The event type '{type}' has no stable name; mark it with [EventType(\"…\")].");
        if (!TypeReflection.IsSupported && !Types.Has(type))
            throw TypeReflection.Missing(type);
        AddEvent(type, named.Name, named.ChangesState);
    }

    /// <summary>Adds an event type whose mark is known.</summary>
    /// <exception cref="DaybookException">The name is too long, or that of another type.</exception>
    public void AddEvent(Type type, string name, bool changesState)
    {
        if (name.Length is 0 or > 200)
            throw new DaybookException(ErrorCode.InvalidArgument, $"The event type name of '{type}' must have 1 to 200 characters.");
        WellFormed.Check(name, $"The event type name of '{type}'");
        if (_events.TryGetValue(name, out var other) && other != type)
            throw new DaybookException(ErrorCode.InvalidArgument, $"The event types '{other}' and '{type}' share the name '{name}'.");
        _events[name] = type;
        if (!changesState)
            _unchanging.Add(type);
    }

    /// <summary>Adds one of the <see cref="LooseEvents"/>.</summary>
    public void AddLooseEvent(Type type)
    {
        AddEvent(type);
        LooseEvents.Add(type);
    }

    /// <summary>Adds an event type that changes no state.</summary>
    public void AddUnchangingEvent(Type type)
    {
        AddEvent(type);
        _unchanging.Add(type);
    }

    /// <summary>Has states and projections skip the stored events of a name.</summary>
    public void Ignore(string eventType) => _ignored.Add(eventType);

    /// <summary>The registration of an upcast. Models that are made by the same one read events alike.</summary>
    public static Action<BookModelBuilder> Upcast<TOld, TNew>(Func<TOld, TNew> upcast)
        where TOld : class
        where TNew : class
    {
        ArgumentNullException.ThrowIfNull(upcast);
        var step = new UpcastStep((old, _) => upcast((TOld)old), takesContext: false);
        return model => model.AddUpcast(typeof(TOld), typeof(TNew), step, upcast);
    }

    /// <summary>The same for an upcast that reads the <see cref="EventOrigin"/>.</summary>
    public static Action<BookModelBuilder> Upcast<TOld, TNew>(Func<TOld, EventContext, TNew> upcast)
        where TOld : class
        where TNew : class
    {
        ArgumentNullException.ThrowIfNull(upcast);
        var step = new UpcastStep((old, context) => upcast((TOld)old, context), takesContext: true);
        return model => model.AddUpcast(typeof(TOld), typeof(TNew), step, upcast);
    }

    private void AddUpcast(Type from, Type to, UpcastStep upcast, Delegate code)
    {
        AddEvent(from);
        if (!_upcasts.TryAdd(from, upcast))
            throw new DaybookException(ErrorCode.InvalidArgument, $"Two upcasts start at '{from}'.");
        _upcastTypes.Add(from, to);
        _declaredUpcasts.Add(new(from, to, code));
    }

    /// <exception cref="DaybookException">What was registered does not fit together; the message names type, member or method.</exception>
    public BookModel Build()
    {
        BookModel? model = null;
        Mistakes.Collect(() => model = Compile());
        Mistakes.ThrowIfAny();
        return model!;
    }

    /// <returns>Null if it has mistakes.</returns>
    private BookModel? Compile()
    {
        Mistakes.AddRange(_ignored.Where(_events.ContainsKey).Select(both =>
            $"The events named '{both}' are ignored, but '{_events[both]}' is registered for them. " +
            "Remove the type, or the call to Ignore."));
        Serializer ??= new JsonEventSerializer([.. _json, .. _features.Select(feature => feature.Json)]);
        foreach (var feature in _features)
            feature.AddTypes(this);
        new ModelCheck(this, _upcastTypes).Run();
        if (TypeReflection.IsSupported)
            MarkAudit.Run(this, _handlers.Values.OfType<HandlerCode>());
        var forms = new StoredForms(Serializer, Types.IsIdentity, WritesSnapshots, Warnings);
        var results = _commands.Values.Concat(_queries.Values).Select(command => command.Result).OfType<ResultForm>().ToArray();
        if (TypeReflection.IsSupported)
            forms.Check(Types.Without(_events.Values), Types.Without(_aggregates.Keys).Select(type => _aggregates[type]),
                Types.Without(results.Select(result => result.Type)), Mistakes);
        var codec = CodecOf(forms);
        Mistakes.Collect(() => _preparations.Bind(_commands));
        foreach (var feature in _features)
            Mistakes.Collect(() => feature.Compile(this, codec));
        if (Mistakes.Any)
            return null;
        foreach (var aggregate in _aggregates.Values.Concat(_engineAggregates))
            aggregate.Complete(forms.OfState(aggregate), codec);
        var surroundings = new FoldSurroundings(codec);
        foreach (var aggregate in _aggregates.Values)
        {
            aggregate.BuiltFold = FoldIdentity.Of(aggregate, codec.Registered, Warnings.Add, out var code);
            aggregate.Fold = aggregate.BuiltFold.Within(surroundings.Of(aggregate, code));
            aggregate.IgnoredInFold = TypeReflection.IsSupported ? StoredForms.FindIgnored(aggregate.StateType, code.Fields) : null;
        }
        foreach (var result in results)
            result.Complete(forms.OfResult(result.Type));
        foreach (var command in _commands.Values)
        {
            command.ChecksPurity = ChecksPurity;
            command.GetsCopies = command.Aggregates.Any(aggregate => aggregate.Form.GetType() != typeof(StateForm));
        }
        var shapes = new ShapeCompiler(Serializer, Shapes, _upcastTypes)
            .Compile(_events, _aggregates.Values, _commands.Values, _queries.Values)
            with { HasTimers = HasTimers || HasOutbox, IsTrial = IsTrial, Keys = [.. KeysOf(codec)], Guards = codec.Guards };
        return new(_commands, _aggregates, _engineAggregates, codec, shapes, ChecksFolds)
        {
            Behaviors = [.. _behaviors],
            HasScopedClasses = _behaviors.Exists(each => each.IsScoped) || _commands.Values.Any(each => each.Preparer?.IsScoped == true),
            Queries = _queries, Warnings = Warnings, LeftOut = Skipped.Reasons, RawNames = RawNames.ToHashSet(StringComparer.Ordinal),
        };
    }

    private IEnumerable<KeyShape> KeysOf(EventCodec codec) => _aggregates.Values.Where(aggregate => aggregate.KeyUses.Count > 0)
        .Select(aggregate => new KeyShape(StoredKind.Keys, aggregate.Category, aggregate.KeyUses.ToArray().Select(use => use()))
        {
            Properties = [.. aggregate.KeyProperties],
        })
        .Concat(_features.SelectMany(feature => feature.KeysOf(this, codec))).Concat(HostKeys);

    private EventCodec CodecOf(StoredForms forms)
    {
        var types = _events.Select(e => new EventType(e.Key, e.Value, forms.IsIdentity(e.Value), ChangesState(e.Value)));
        return new EventCodec(Serializer!, [.. types], _upcasts, _ignored)
        {
            Versions = EventVersions.Of(_upcastTypes), Reserved = Reserved,
            Registered = new(new Dictionary<string, Type>(_events), [.. _declaredUpcasts], [.. _ignored]),
        };
    }

    /// <summary>The type that events of a type have after all upcasts.</summary>
    public Type ReadAs(Type type)
    {
        while (_upcastTypes.TryGetValue(type, out var next) && next != type)
            type = next;
        return type;
    }
}

using System.Collections.Frozen;

namespace Daybook.Core.Model;

/// <summary>Everything registered with a book, compiled and checked; never changes while it runs.</summary>
/// <param name="commands">The handlers by the type of their command.</param>
/// <param name="aggregates">The aggregates by the type of their state.</param>
/// <param name="values">The aggregates that features keep for themselves.</param>
/// <param name="codec">Reads and writes events.</param>
/// <param name="shapes">See <see cref="Shapes"/>.</param>
/// <param name="checksFolds">See <see cref="ChecksFolds"/>.</param>
internal sealed class BookModel(
    IReadOnlyDictionary<Type, CommandBinding> commands, IReadOnlyDictionary<Type, AggregateModel> aggregates,
    IEnumerable<AggregateModel> values,
    EventCodec codec, ModelShapes shapes, bool checksFolds)
{
    private readonly TypeTable<CommandBinding> _commands = new(commands);
    private readonly FrozenDictionary<Type, AggregateModel> _aggregates = aggregates.ToFrozenDictionary();
    private readonly FrozenDictionary<string, AggregateModel> _byCategory =
        aggregates.Values.Concat(values).ToFrozenDictionary(model => model.Category, StringComparer.Ordinal);

    private readonly bool _hasSlashInCategory = aggregates.Values.Any(model => model.Category.Contains('/', StringComparison.Ordinal));

    private int _commandsUnderWay;

    /// <summary>What looks wrong in it, but cannot give a wrong result.</summary>
    public ModelWarnings Warnings { get; init; } = new();

    /// <summary>Why a <c>Handle</c> method is not the handler, by the type of its command.</summary>
    public IReadOnlyDictionary<Type, string> LeftOut { private get; init; } = FrozenDictionary<Type, string>.Empty;

    public IEnumerable<CommandBinding> Commands => _commands.Values;

    /// <summary>The <c>Read</c> methods by the type of their query. They are apart from the commands, so no gateway serves them.</summary>
    public required IReadOnlyDictionary<Type, CommandBinding> Queries { private get; init; }

    public CommandNames QueryNames => field ??= new(Queries.Values, Shapes.Known);

    /// <exception cref="DaybookException"><see cref="ErrorCode.UnknownType"/>.</exception>
    public CommandBinding Query(Type type) => Queries.GetValueOrDefault(type) ?? throw new DaybookException(ErrorCode.UnknownType,
        $"No method is registered for queries of type '{type}'. Put a public static Read({type.Name} query, …) with an " +
        "IAggregates<TState> parameter next to the handlers.");

    /// <summary>How many commands are on their way that use its behaviours and preparations.</summary>
    public int CommandsUnderWay => Volatile.Read(ref _commandsUnderWay);

    /// <summary>What runs around each command, the outermost first.</summary>
    public InjectedClass[] Behaviors { get; init; } = [];

    /// <summary>The classes whose objects commands need on their way.</summary>
    public IEnumerable<InjectedClass> Injected => Behaviors.Concat(Commands.Select(command => command.Preparer).OfType<InjectedClass>());

    /// <summary>Whether commands need a DI scope.</summary>
    public bool HasScopedClasses { get; init; }

    /// <summary>The categories and event types that the application has declared for raw appends.</summary>
    public IReadOnlySet<string> RawNames { get; init; } = FrozenSet<string>.Empty;

    /// <summary>How the results of handlers are read where only the name of their type is known. If types of two assemblies share a
    /// name, their results stay in the stored form.</summary>
    private readonly FrozenDictionary<string, ResultForm> _results =
        commands.Values.Select(command => command.Result).OfType<ResultForm>().DistinctBy(result => result.Type)
            .GroupBy(result => result.Name).Where(same => same.Count() == 1)
            .ToFrozenDictionary(same => same.Key, same => same.Single());

    /// <summary>The commands by name.</summary>
    public CommandNames Names { get; } = new(commands.Values, shapes.Known);

    /// <summary>The shapes of the types that it stores.</summary>
    public ModelShapes Shapes { get; } = shapes;

    public EventCodec Codec { get; } = codec;

    /// <summary>Whether every event is folded a second time from its stored form.</summary>
    public bool ChecksFolds { get; } = checksFolds;

    public IEnumerable<AggregateModel> Aggregates => _aggregates.Values;

    public void CommandBegins() => Interlocked.Increment(ref _commandsUnderWay);

    public void CommandEnds() => Interlocked.Decrement(ref _commandsUnderWay);

    /// <summary>The aggregate whose category a stream has, the longest if several match; null for other streams.</summary>
    public AggregateModel? AggregateOf(StreamId stream)
    {
        var name = stream.Value.AsSpan();
        var byCategory = _byCategory.GetAlternateLookup<ReadOnlySpan<char>>();
        for (var slash = _hasSlashInCategory ? name.LastIndexOf('/') : name.IndexOf('/'); slash >= 0; slash = name.LastIndexOf('/'))
        {
            name = name[..slash];
            if (byCategory.TryGetValue(name, out var model))
                return model;
        }
        return null;
    }

    /// <summary>The aggregate of a stream that another process of the book names.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.UnknownType"/>: it is not registered here.</exception>
    public AggregateModel KnownAggregateOf(StreamId stream) => AggregateOf(stream) ?? throw new DaybookException(ErrorCode.UnknownType,
        $"No aggregate is registered here for the stream '{stream}', which another process of the book uses. Register the same handlers " +
        "in all processes.");

    /// <summary>The aggregate that makes the same states as one of an earlier model; null when there is none.</summary>
    public AggregateModel? SuccessorOf(AggregateModel earlier) =>
        _byCategory.TryGetValue(earlier.Category, out var now) && (now == earlier || now.FoldsLike(earlier)) ? now : null;

    /// <summary>An outcome that was asked for, with its result as the handler returned it.</summary>
    public Outcome Open(Outcome outcome) =>
        outcome is Outcome.Accepted { Result: EventData stored } && _results.TryGetValue(stored.Type, out var form) ? form.Open(outcome)
            : outcome;

    /// <summary>Whether a stored result can be read as the type that its handler returns.</summary>
    public bool CanRead(EventData result) =>
        Open(new Outcome.Accepted(default, default, default) { Result = result }) is Outcome.Accepted { Result: not EventData };

    /// <summary>What the command with a fingerprint is called.</summary>
    public string NameOf(ulong fingerprint) =>
        _commands.Keys.Select(CommandFingerprint.NameOf).Append(CommandFingerprint.Append)
            .FirstOrDefault(name => CommandFingerprint.IsOf(name, fingerprint))
        ?? "one that this program does not know";

    /// <summary>The handler of commands of a type; null when there is none.</summary>
    public CommandBinding<TCommand>? TryCommand<TCommand>()
        where TCommand : notnull => (CommandBinding<TCommand>?)_commands.Find(typeof(TCommand));

    /// <exception cref="DaybookException"><see cref="ErrorCode.UnknownType"/>.</exception>
    public CommandBinding<TCommand> Command<TCommand>()
        where TCommand : notnull => (CommandBinding<TCommand>)Command(typeof(TCommand));

    /// <exception cref="DaybookException"><see cref="ErrorCode.UnknownType"/>.</exception>
    public CommandBinding Command(Type type) => _commands.Find(type) ?? throw new DaybookException(
        ErrorCode.UnknownType, LeftOut.GetValueOrDefault(type) is { } why
            ? $"No handler is registered for commands of type '{type}'. {why}"
            : $"No handler is registered for commands of type '{type}'; add it with AddHandlersFrom<T> or AddHandlers.");

    /// <exception cref="DaybookException"><see cref="ErrorCode.UnknownType"/>.</exception>
    public AggregateModel Aggregate(Type state) =>
        _aggregates.TryGetValue(state, out var model)
            ? model
            : throw new DaybookException(ErrorCode.UnknownType, 
                $"No handler or registration uses the aggregate '{state}'; add it with AddAggregate<T>, or a handler that takes it.");
}

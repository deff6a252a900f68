using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using Daybook.Core.Features;
using Daybook.Core.Model;
using Daybook.Projections;
using Daybook.Projections.Queries;
using Daybook.Reactions;
using Daybook.Scheduling;
using Microsoft.Extensions.DependencyInjection;

namespace Daybook;

/// <summary>What projections and reactions are made with.</summary>
/// <param name="Services">Supplies what their constructors need; null when there is no container.</param>
/// <param name="Scheduler">The book's.</param>
/// <param name="Time">The clock of the book.</param>
/// <param name="Owner">Disposes of them when their sink closes.</param>
internal sealed record ProjectionParts(IServiceProvider? Services, Scheduler Scheduler, TimeProvider Time, OwnedObjects Owner)
{
    /// <inheritdoc cref="BookSetup.WrapReaction"/>
    public Func<IReaction, IReaction>? WrapReaction { get; init; }

    /// <summary>The model of the whole book; null for the projections of a plugin.</summary>
    public CurrentModel? Models { get; init; }

    /// <inheritdoc cref="ReadModelPlan.Site"/>
    public required ReadModelSite Site { get; init; }

    /// <summary>Chooses the version of each projection of the application.</summary>
    public required IVersionChoice Versions { get; init; }
}

/// <summary>The projections and reactions that were added to a book: checked before anything is opened, made when the sink is.</summary>
internal sealed partial class ProjectionRegistrations
{
    private readonly List<Registration> _all = [];

    /// <summary>The document types, in the order of their projections.</summary>
    internal List<Type> Documents { get; } = [];

    /// <summary>Register the read models in a container, given the key of the book.</summary>
    internal List<Action<IServiceCollection, string?>> Services { get; } = [];

    /// <summary>The event types of reactions whose code does not show them, because they find their handlers at run time.</summary>
    internal Dictionary<Type, Func<HashSet<Type>>> HandledEvents { get; } = [];

    /// <summary>What implements those that read the application's events.</summary>
    internal IReadOnlyList<Type> Classes =>
        [.. _all.Select(r => r.Class).Except([typeof(TimerTable), typeof(FailedTimers), typeof(TimerWriter)])];

    /// <summary>The application's projections that write tables of their own, where nothing separates tenants.</summary>
    internal IEnumerable<Type> Tables => _all.Where(r => r.Document is null).Select(r => r.Class).Where(ProjectionCode.IsOfApplication);

    /// <summary>Whether the commands of timers are sent.</summary>
    internal bool SendsTimers => _all.Exists(r => r.Class == typeof(TimerWriter));

    /// <summary>The names of all whose class is known, each with its class.</summary>
    internal IEnumerable<(string Name, Type Class)> Names =>
        // What the container makes of an interface is known only then.
        _all.Where(r => !r.Class.IsAbstract).Select(r => (r.IdOf(r.Class).Name, r.Class));

    /// <inheritdoc cref="ReadModelPlan.Waited"/>
    internal string[] Waited => [.. _all.Where(r => r.RepliesWait && !r.Class.IsAbstract).Select(r => r.IdOf(r.Class).Name)];

    /// <inheritdoc cref="ReadModelPlan.Reactions"/>
    internal Dictionary<string, ReactionStart> Starts =>
        _all.Where(r => r.Start is not null).ToDictionary(r => r.IdOf(r.Class).Name, r => r.Start!.Value);

    internal void AddDocuments<[DynamicallyAccessedMembers(InjectedClass.Needed)] TProjection, TDocument>()
        where TProjection : class, IDocumentProjection<TDocument>
        where TDocument : class
    {
        Documents.Add(typeof(TDocument));
        Services.Add(InjectedReadModel<TDocument>.Register);
        _all.Add(new Registration(typeof(TProjection), typeof(TDocument), ProjectionId.Of, (sink, parts) =>
        {
            var projection = Make<TProjection>(parts);
            var id = parts.Versions.Choose(projection.GetType(), canRebuild: true);
            return ComputedProjections.Open(projection.GetType(), id, () => OpenDocuments(sink, projection)) with
            {
                Audience = AudienceOf(projection.GetType(), each => LookupCall<TDocument>.Concerns(projection, each))
                    with { KeepsDocuments = true },
                RepliesWait = ProjectionAttribute.HoldsReplies(projection.GetType()),
            };
        }));
    }

    internal void AddWriter<[DynamicallyAccessedMembers(InjectedClass.Needed)] TProjection>(
        Func<IProjectionSink, TProjection, IProjectionWriter> open)
        where TProjection : class => _all.Add(new Registration(typeof(TProjection), null, ProjectionId.Of, (sink, parts) =>
        {
            var projection = Make<TProjection>(parts);
            var type = projection.GetType();
            if (parts.Models is { Ambient.IsRequired: true } && ProjectionCode.IsOfApplication(type))
                TenantTables.Check([type]); // the container may have made another class than the registered one
            var writer = Checked(
                ProjectionCode.IsOfApplication(type)
                    ? ComputedProjections.Open(
                        type, parts.Versions.Choose(type, sink is ICodedSink coded && coded.CanRebuild(type)), () => open(sink, projection))
                    : open(sink, projection),
                projection, sink);
            return new OpenProjection(writer, null, null)
            {
                Audience = AudienceOf(projection.GetType(), each => (writer as IGroupedWriter)?.Ignores(each) != true),
                RepliesWait = ProjectionAttribute.HoldsReplies(projection.GetType()),
            };
        }));

    /// <summary>Adds what keeps the timers of the book, and what sends their commands.</summary>
    internal void AddTimers()
    {
        AddWriter<TimerTable>(static (sink, table) => sink.Writer(table)); // its documents are no read model of the application
        AddReaction<FailedTimers>();
        _all.Add(new Registration(typeof(TimerWriter), null, _ => TimerWriter.Identity, static (sink, parts) =>
            new OpenProjection(new TimerWriter(sink.ReadModel(new TimerTable()), parts.Time, parts.Scheduler), null, null)));
    }

    internal void AddReaction<[DynamicallyAccessedMembers(InjectedClass.Needed)] TReaction>(bool isScoped = false)
        where TReaction : class, IReaction => _all.Add(new Registration(
            typeof(TReaction), null, ProjectionId.OfReaction,
            (sink, parts) => Opened(ReactionOn<TReaction>(sink, parts, isScoped), typeof(TReaction)),
            typeof(TReaction).GetCustomAttribute<ReactionAttribute>()?.Start));

    /// <summary>Adds side effects that no class of the application names.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the name is taken.</exception>
    internal void AddSideEffects(
        ProjectionId id, Type kind, ReactionStart start, Func<ProjectionId, ICheckpoints, ProjectionParts, SideEffect> open)
    {
        if (_all.Any(r => r.Class == kind && string.Equals(r.IdOf(kind).Name, id.Name, StringComparison.OrdinalIgnoreCase)))
            throw new DaybookException(ErrorCode.InvalidArgument, $"{id.Label} was added twice; names must differ by more than case.");
        _all.Add(new Registration(kind, null, _ => id,
            (sink, parts) => new OpenProjection(open(id, ProgressOf(id, sink), parts), null, null), start));
    }

    /// <summary>Removes outlets and the projections that need a particular sink. Documents, reactions and timers stay.</summary>
    internal void RemoveExternal()
    {
        var classes = Classes;
        _all.RemoveAll(r => classes.Contains(r.Class) && r.Document is null && !r.Class.IsAssignableTo(typeof(IReaction)));
    }

    /// <summary>Removes everything but the application's documents.</summary>
    internal void KeepDocumentsOnly() => _all.RemoveAll(r => r.Document is null);

    /// <summary>Refuses what would mean two read models in one place.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>; the message names both classes.</exception>
    internal void Check()
    {
        foreach (var same in Names.GroupBy(n => n.Name, StringComparer.OrdinalIgnoreCase).Where(g => g.Count() > 1))
            throw Refused(same.ElementAt(0).Class, same.ElementAt(1).Class,
                $"both have the name '{same.ElementAt(1).Name}'. Names must differ by more than case; a new version replaces the class " +
                "of the old one");
        foreach (var same in _all.Where(r => r.Document is not null).GroupBy(r => r.Document).Where(g => g.Count() > 1))
            throw Refused(same.ElementAt(0).Class, same.ElementAt(1).Class,
                $"both produce documents of type {same.Key!.Name}, so a read model of that type would be ambiguous. Use a separate " +
                "document type for each");
    }

    internal IEnumerable<OpenProjection> Open(IProjectionSink sink, ProjectionParts parts) =>
        _all.Select(r => r.Open(sink, parts)).OfType<OpenProjection>();

    private static OpenProjection OpenDocuments<TDocument>(IProjectionSink sink, IDocumentProjection<TDocument> projection)
        where TDocument : class
    {
        var writer = Checked(sink.Writer(projection), projection, sink);
        var model = sink.ReadModel(projection);
        return new OpenProjection(writer, typeof(TDocument), model)
        {
            Gated = gate => GatedReadModel<TDocument>.Of(model, gate),
            KeysOf = projection.KeysOf,
            ServesPrevious = ProjectionAttribute.ServesPrevious(projection.GetType()),
            ReadJson = OperatorDocuments.ReadJsonAsync<TDocument>,
            NotIndexed = QueryIndex.UnprovedIn(projection, model),
        };
    }

    private OpenProjection Opened(RegisteredReaction reaction, Type code) =>
        new(reaction, null, null) { Audience = AudienceOf(code, reaction.Caller.Concerns) with { GetsForeignEvents = true } };

    private EventAudience AudienceOf(Type reader, Func<ProjectedEvent, bool> selects) =>
        reader == typeof(TimerTable) || reader == typeof(FailedTimers) ? EventAudience.Timers
        : HandledEvents.TryGetValue(reader, out var handled) ? EventAudience.Of(reader) with { Handled = handled }
        : EventAudience.Of(reader) with { Probe = new NoticeProbe(selects) };

    private static IProjectionWriter Checked(IProjectionWriter writer, object projection, IProjectionSink sink) =>
        !DocumentLookups.AreUsedBy(projection.GetType()) || writer is IAtomicWriter
            ? writer
            : throw new DaybookException(ErrorCode.InvalidArgument,
                $"{writer.Projection.Label} has lookups, but the writers of {sink.GetType().Name} do not implement " +
                $"{nameof(IAtomicWriter)}. Choose memory, SQLite or PostgreSQL for read models.");

    private static DaybookException Refused(Type first, Type second, string why) => new(ErrorCode.InvalidArgument, first == second
        ? $"The class {first.FullName} was added twice."
        : $"The classes {NameOf(first)} and {NameOf(second)} {why}.");

    private static string? NameOf(Type projection) => projection.IsAssignableTo(typeof(IComputedProjection))
        ? $"AddReadModel<{projection.GenericTypeArguments[0].Name}>"
        : projection.FullName;

    private static RegisteredReaction ReactionOn<[DynamicallyAccessedMembers(InjectedClass.Needed)] TReaction>(IProjectionSink sink,
        ProjectionParts parts, bool isScoped)
        where TReaction : class, IReaction
    {
        var id = ProjectionId.OfReaction(typeof(TReaction));
        var settings = typeof(TReaction).GetCustomAttribute<ReactionAttribute>()!;
        IReaction reaction = isScoped
            ? new ScopedReaction(new InjectedClass(typeof(TReaction), IsScoped: true), parts.Services, parts.Owner)
            : Make<TReaction>(parts);
        reaction = parts.WrapReaction?.Invoke(reaction) ?? reaction;
        if (settings.InOrder && reaction.Concurrency > 1)
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"{id.Label} sets InOrder, so it gets one event at a time, but its Concurrency is {reaction.Concurrency}. Remove either.");
        return new RegisteredReaction(id, reaction, settings.Start, ProgressOf(id, sink), parts.Time, parts.Scheduler)
        {
            InOrder = settings.InOrder,
        };
    }

    private static ICheckpoints ProgressOf(ProjectionId id, IProjectionSink sink) => sink is ICheckpointSink keeper
        ? keeper.Checkpoints(id.Name)
        : throw new DaybookException(ErrorCode.InvalidArgument,
            $"The reaction '{id.Name}' needs a sink that stores its progress; {sink.GetType().Name} does not. Choose memory, SQLite or " +
            "PostgreSQL for read models.");

    private static T Make<[DynamicallyAccessedMembers(InjectedClass.Needed)] T>(ProjectionParts parts)
        where T : class => (T)new InjectedClass(typeof(T)).Make(parts.Services, parts.Owner);

    private sealed record Registration(Type Class, Type? Document, Func<Type, ProjectionId> IdOf,
        Func<IProjectionSink, ProjectionParts, OpenProjection?> Open, ReactionStart? Start = null)
    {
        public bool RepliesWait { get; init; } = ProjectionAttribute.HoldsReplies(Class);
    }
}

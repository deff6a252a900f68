using System.Diagnostics.CodeAnalysis;
using System.Text.Json.Serialization;
using Daybook.Coordination;
using Daybook.Core.Features;
using Daybook.Core.Model;
using Daybook.Ledgers;
using Daybook.Memory;
using Daybook.Projections;
using Daybook.Reactions;
using Daybook.Scheduling;
using Daybook.Subjects;
using Daybook.Terminals;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Daybook;

/// <summary>
/// Configures and opens a book. A <c>Use…</c> method selects one component, and an <c>Add…</c> method adds to a set. Nothing is opened
/// before <see cref="OpenAsync"/>.
/// </summary>
/// <example>
/// <code>
/// await using var book = await new DaybookBuilder().UseEmbedded("data").AddHandlersFrom&lt;Transfer&gt;().OpenAsync();
/// </code>
/// </example>
public sealed partial class DaybookBuilder : IStorageBuilder
{
    private readonly BookModelBuilder _model = ModelFactory.NewBuilder();
    private readonly List<Action<BookModelBuilder>> _registrations = [];
    private ProjectionOptions _projectionOptions = new();
    private Func<CancellationToken, ValueTask<IProjectionSink>>? _sink;
    private BookModel? _built;
    private KeyNaming? _keyNaming;
    private ILoggerFactory? _logging;

    /// <summary>The document types that the registered projections store, for adding read models to your own DI container.</summary>
    public IReadOnlyList<Type> DocumentTypes => Projections.Documents;

    /// <summary>The scheduler that runs the book's background tasks, as set by <c>UseScheduler</c>. Default: the thread pool.</summary>
    public Scheduler Scheduler { get; private set; } = Scheduler.ThreadPool;

    /// <summary>Configures the book's options.</summary>
    /// <example>
    /// <code>
    /// builder.Configure(options =&gt; options.Partitions = 8);
    /// </code>
    /// </example>
    public DaybookBuilder Configure(Action<DaybookOptions> configure)
    {
        ArgumentNullException.ThrowIfNull(configure);
        configure(Options);
        return this;
    }

    /// <summary>
    /// Registers all event types and handlers of the assembly that <typeparamref name="T"/> is in. Types that are already registered are
    /// not added twice.
    /// </summary>
    /// <exception cref="DaybookException">One of them cannot be used; the message names it and the reason.</exception>
    [RequiresUnreferencedCode(TypeReflection.Needed), RequiresDynamicCode(TypeReflection.Needed)]
    public DaybookBuilder AddHandlersFrom<T>() =>
        Register(model => model.AddAssembly(typeof(T).Assembly));

    /// <summary>Registers the handlers of one class: public static methods named <c>Handle</c> that return a
    /// <see cref="Decision"/>.</summary>
    /// <exception cref="DaybookException">There is none, or a method named <c>Handle</c> cannot be used; the message names it.</exception>
    [RequiresUnreferencedCode(TypeReflection.Needed), RequiresDynamicCode(TypeReflection.Needed)]
    public DaybookBuilder AddHandlers(Type handlers)
    {
        ArgumentNullException.ThrowIfNull(handlers);
        return Register(model => model.AddHandlers(handlers));
    }

    /// <summary>
    /// Adds middleware that runs around every command, for example to validate it. Middleware runs in registration order; the first is
    /// outermost.
    /// </summary>
    /// <remarks>Constructor arguments come from dependency injection, if available.</remarks>
    /// <param name="lifetime">
    /// Whether all commands share one instance (the default), or each gets a new instance in the command's scope, for services such as a
    /// <c>DbContext</c>.
    /// </param>
    public DaybookBuilder AddBehavior<[DynamicallyAccessedMembers(InjectedClass.Needed)] TBehavior>(
        ServiceLifetime lifetime = ServiceLifetime.Singleton)
        where TBehavior : class, ICommandBehavior =>
        Register(model => model.AddBehavior(typeof(TBehavior), lifetime != ServiceLifetime.Singleton));

    /// <summary>
    /// Registers an <see cref="IPrepare{TCommand, TResult}"/> class, which fetches outside data for a command before its handler runs.
    /// </summary>
    /// <remarks>
    /// <see cref="AddHandlersFrom"/> finds those of its assembly. Constructor arguments come from the container, if there is one.
    /// </remarks>
    /// <param name="lifetime">
    /// Whether all commands share one instance (the default), or each gets a new instance in the command's scope, for services such as a
    /// <c>DbContext</c>.
    /// </param>
    /// <exception cref="DaybookException">It implements no such interface, or another class prepares the same.</exception>
    public DaybookBuilder AddPreparation<[DynamicallyAccessedMembers(Preparations.Needed)] TPreparation>(
        ServiceLifetime lifetime = ServiceLifetime.Singleton)
        where TPreparation : class => Register(model => model.AddPreparation(typeof(TPreparation), lifetime != ServiceLifetime.Singleton));

    /// <summary>
    /// Registers an aggregate type so that you can read its state. Needed only if no command handler takes it as a parameter.
    /// </summary>
    [RequiresUnreferencedCode(TypeReflection.Needed), RequiresDynamicCode(TypeReflection.Needed)]
    public DaybookBuilder AddAggregate<TState>()
        where TState : class => Register(model => model.AddAggregate(typeof(TState)));

    /// <summary>
    /// Registers an event type, so that handlers can emit it and projections can read it. Use it for events that no aggregate takes in a
    /// <c>Create</c> or <c>Apply</c> method.
    /// </summary>
    /// <exception cref="DaybookException">It has no <see cref="EventTypeAttribute"/>, or another type has its name.</exception>
    [RequiresUnreferencedCode(TypeReflection.Needed)]
    public DaybookBuilder AddEvent<TEvent>()
        where TEvent : notnull => Register(model => model.AddLooseEvent(typeof(TEvent)));

    /// <summary>
    /// Registers a conversion (upcast) from an old event type to a new one, applied when stored events are read. Upcasts can be chained.
    /// </summary>
    public DaybookBuilder AddUpcast<TOld, TNew>(Func<TOld, TNew> upcast)
        where TOld : class
        where TNew : class =>
        Register(BookModelBuilder.Upcast(upcast));

    /// <summary>
    /// Makes aggregates, projections and reactions skip stored events with this type name. Use it after you delete the event's class.
    /// </summary>
    /// <remarks>
    /// Without this call, they fail at such an event with <see cref="ErrorCode.UnknownType"/>. Reading a stream still returns these events.
    /// </remarks>
    /// <param name="eventType">The stored name: what <see cref="EventTypeAttribute"/> had.</param>
    /// <exception cref="DaybookException">When the book is opened, <see cref="ErrorCode.InvalidArgument"/>:
    /// a registered type has that name.</exception>
    public DaybookBuilder Ignore(string eventType)
    {
        ArgumentException.ThrowIfNullOrEmpty(eventType);
        return Register(model => model.Ignore(eventType));
    }

    /// <summary>Adds a source-generated <c>JsonSerializerContext</c> to the book's JSON serializer, for example for Native AOT.</summary>
    public DaybookBuilder AddJson(JsonSerializerContext context)
    {
        ArgumentNullException.ThrowIfNull(context);
        return Register(model => model.AddJson(context));
    }

    /// <summary>Replaces the default JSON serializer.</summary>
    public DaybookBuilder UseSerializer(IEventSerializer serializer)
    {
        ArgumentNullException.ThrowIfNull(serializer);
        return Register(model => model.Serializer = serializer);
    }

    /// <summary>Registers a projection that turns events into documents stored by key, and the read model for querying them.</summary>
    /// <remarks>Constructor arguments come from dependency injection, if available.</remarks>
    /// <example>
    /// <code>
    /// builder.AddProjection&lt;Balances, Balance&gt;();
    /// </code>
    /// </example>
    public DaybookBuilder AddProjection<[DynamicallyAccessedMembers(InjectedClass.Needed)] TProjection, TDocument>()
        where TProjection : class, IDocumentProjection<TDocument>
        where TDocument : class
    {
        Projections.AddDocuments<TProjection, TDocument>();
        return this;
    }

    /// <summary>
    /// Registers a projection that is written for one kind of read model store, such as PostgreSQL. You supply a function that creates the
    /// object that applies its events to that store.
    /// </summary>
    /// <remarks>See <see cref="IStorageBuilder.AddProjectionWriter{TProjection}"/>.</remarks>
    public DaybookBuilder AddProjectionWriter<[DynamicallyAccessedMembers(InjectedClass.Needed)] TProjection>(
        Func<IProjectionSink, TProjection, IProjectionWriter> open)
        where TProjection : class
    {
        Projections.AddWriter(open);
        return this;
    }

    /// <summary>Configures batch sizes, retries and timeouts for projections and reactions (side-effect handlers).</summary>
    /// <param name="with">Receives the current options and returns the new ones: <c>o => o with { BatchRecords = 1024 }</c>.</param>
    public DaybookBuilder ConfigureProjections(Func<ProjectionOptions, ProjectionOptions> with)
    {
        ArgumentNullException.ThrowIfNull(with);
        _projectionOptions = with(_projectionOptions);
        return this;
    }

    /// <summary>Adds a reaction, which runs a side effect for events, at least once and in order.</summary>
    /// <remarks>
    /// It runs on every partition that this process owns. Monitor, await, retry and skip it like a projection. Constructor arguments come
    /// from the container, if there is one.
    /// </remarks>
    /// <param name="lifetime">
    /// Whether one object reacts to all events (the default), or each event gets a new one in a scope of its own, for services such as a
    /// <c>DbContext</c>. <see cref="IReaction.Concerns"/> and <see cref="IReaction.IsTransient"/> are then called on one separate instance.
    /// </param>
    /// <exception cref="DaybookException">When the book is opened, <see cref="ErrorCode.InvalidArgument"/>: the class has no valid
    /// <see cref="ReactionAttribute"/> or cannot be made, or the sink of read models keeps no progress of reactions.</exception>
    public DaybookBuilder AddReaction<[DynamicallyAccessedMembers(InjectedClass.Needed)] TReaction>(
        ServiceLifetime lifetime = ServiceLifetime.Singleton)
        where TReaction : class, IReaction
    {
        Projections.AddReaction<TReaction>(lifetime != ServiceLifetime.Singleton);
        return Register(model => model.Unregistered.Known.Add(typeof(TReaction)));
    }

    /// <summary>Enables timers, so that handlers can schedule commands for later (<see cref="Decision.Schedule"/>).</summary>
    /// <remarks>Pending timers are kept with the read models, and are rebuilt from the events if the read models are in memory.</remarks>
    public DaybookBuilder AddTimers()
    {
        if (SendsScheduled)
            Projections.AddTimers();
        return Register(model => model.HasTimers = true);
    }

    /// <summary>Whether the commands that handlers schedule are sent; a scenario only looks at them. Default true.</summary>
    internal bool SendsScheduled { get; init; } = true;

    internal bool HasOutlets { get; set; }

    /// <summary>Adds side effects that no class of the application names; <paramref name="kind"/> stands for them where classes are
    /// listed.</summary>
    internal DaybookBuilder AddSideEffects(
        string name, Type kind, ReactionStart start, Func<ProjectionId, ICheckpoints, ProjectionParts, SideEffect> open)
    {
        Projections.AddSideEffects(ProjectionId.OfReaction(name), kind, start, open);
        return this;
    }

    /// <summary>Sets the store for the book's ledgers, the append-only logs that hold its events.</summary>
    /// <remarks>A disposable store is disposed with the book.</remarks>
    public DaybookBuilder UseLedgers(Func<CancellationToken, ValueTask<ILedgerStore>> open)
    {
        ArgumentNullException.ThrowIfNull(open);
        Ledgers = open;
        return this;
    }

    /// <summary>Sets the store for the book's shared metadata and its leases, the locks that decide which process may write.</summary>
    /// <remarks>A disposable coordinator is disposed with the book.</remarks>
    public DaybookBuilder UseCoordinator(Func<CancellationToken, ValueTask<ICoordinator>> open)
    {
        ArgumentNullException.ThrowIfNull(open);
        Coordinator = open;
        return this;
    }

    /// <summary>Chooses where read models are kept.</summary>
    public DaybookBuilder UseProjectionSink(Func<CancellationToken, ValueTask<IProjectionSink>> open)
    {
        ArgumentNullException.ThrowIfNull(open);
        _sink = open;
        return this;
    }

    ILoggerFactory? IStorageBuilder.Logging => _logging;

    Func<TService> IStorageBuilder.FromServices<TService>(Func<IServiceProvider, TService> find) => Setup.Deferred.Add(find);

    void IStorageBuilder.ChooseLedgers(Func<CancellationToken, ValueTask<ILedgerStore>> open) => UseLedgers(open);

    void IStorageBuilder.ChooseCoordinator(Func<CancellationToken, ValueTask<ICoordinator>> open) => UseCoordinator(open);

    void IStorageBuilder.ChooseProjectionSink(Func<CancellationToken, ValueTask<IProjectionSink>> open) => UseProjectionSink(open);

    void IStorageBuilder.AddProjectionWriter<[DynamicallyAccessedMembers(InjectedClass.Needed)] TProjection>(
        Func<IProjectionSink, TProjection, IProjectionWriter> open) => AddProjectionWriter(open);

    /// <summary>Keeps everything in memory; for tests.</summary>
    public DaybookBuilder UseMemory() =>
        UseLedgers(_ => new(new MemoryLedgerStore { Scheduler = Scheduler }))
            .UseCoordinator(_ => new(new MemoryCoordinator { Scheduler = Scheduler }))
            .UseSubjectKeysByDefault(new MemorySubjectKeyStore());

    /// <summary>
    /// Chooses how aggregate keys such as decimals and times are converted to text for storage. Needed only if the book has data from both
    /// Daybook 0.1.0-preview and 0.1.0, which convert them differently.
    /// </summary>
    /// <remarks>
    /// In such a book, one key could refer to two streams, and this setting selects one. The book records the choice; stop all of its
    /// processes before you make or change it.
    /// </remarks>
    /// <param name="naming">The naming to use where the existing streams do not decide.</param>
    public DaybookBuilder UseKeyNaming(KeyNaming naming)
    {
        _keyNaming = Enum.IsDefined(naming) ? naming : throw new ArgumentOutOfRangeException(nameof(naming), naming, "No such naming.");
        return this;
    }

    /// <summary>Sets the scheduler that runs the book's background tasks in place of the thread pool, usually for tests.</summary>
    public DaybookBuilder UseScheduler(Scheduler scheduler)
    {
        ArgumentNullException.ThrowIfNull(scheduler);
        Scheduler = scheduler;
        return this;
    }

    /// <summary>Opens the book: validates its configuration, takes over all partitions, and starts the projections.</summary>
    /// <remarks>
    /// It fails if a store cannot be opened, such as a folder that is in use. If another process owns the book, it waits up to
    /// <see cref="DaybookOptions.OwnershipTimeout"/>. Replaying the journals may take longer, as long as it makes progress.
    /// </remarks>
    /// <param name="services">Supplies the dependencies of projections and stores; may be null.</param>
    /// <param name="time">The clock; the system's by default.</param>
    /// <param name="logging">Where to log; nowhere by default.</param>
    /// <param name="cancellationToken">Stops opening.</param>
    /// <exception cref="DaybookException">An option or registration is wrong, a folder is in use, damaged or newer, a server is down
    /// (<see cref="ErrorCode.Unavailable"/>), another process owns the book (<see cref="ErrorCode.NotOwner"/>);
    /// the message names it.</exception>
    public async ValueTask<Book> OpenAsync(
        IServiceProvider? services = null, TimeProvider? time = null, ILoggerFactory? logging = null,
        CancellationToken cancellationToken = default)
    {
        cancellationToken.ThrowIfCancellationRequested();
        var book = Start(services, time, logging);
        try
        {
            await book.Beginning.OwnedWithinAsync(Options.OwnershipTimeout, Scheduler, time ?? TimeProvider.System,
                cancellationToken).ConfigureAwait(false);
            return book;
        }
        catch
        {
            await book.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>
    /// Starts opening the book in the background and returns immediately, for long-running services. It keeps retrying while a server is
    /// down, a folder is in use or another process owns the book.
    /// </summary>
    /// <remarks>
    /// Use <see cref="Book.ReadyAsync"/> to wait for it. Until then, commands fail with <see cref="ErrorCode.NotOwner"/>, and read models
    /// are available as soon as their store is open.
    /// </remarks>
    /// <param name="services">Supplies the dependencies of projections and stores; may be null.</param>
    /// <param name="time">The clock; the system's by default.</param>
    /// <param name="logging">Where to log; nowhere by default.</param>
    /// <exception cref="DaybookException">An option or registration is wrong; the message names it.</exception>
    public Book Start(IServiceProvider? services = null, TimeProvider? time = null, ILoggerFactory? logging = null)
    {
        Options.Validate();
        _logging = logging = TerminalText.Escaping(logging);
        Setup.Deferred.Resolve(services);
        var seams = Setup.SeamsFor(services);
        var objects = new InjectedObjects(services, logging) { Time = time ?? TimeProvider.System };
        var models = new CurrentModel(seams.Model ?? _built ?? Build(), objects) { Ambient = Ambient };
        if (Setup.Extension is not null)
            (models.Now, models.MayChange) =
                (Setup.Extension.Begin(services, logging ?? NullLoggerFactory.Instance, seams.Network is null), true);
        models.Now.Codec.Personal.CheckKeys();
        var plan = new BookPlan
        {
            Ledgers = Chosen(Ledgers, "ledgers"),
            Coordinator = Chosen(Coordinator, "coordinator"),
            OpenUnmigrated = Setup.OpenUnmigrated,
            Tiers = Setup.Tiers,
            KeyNaming = _keyNaming,
            AllowsMissingKeys = AllowsMissingKeys,
            HasOutlets = HasOutlets,
            ReadModels = PlanOf(Projections, new CodecDecoder(models), services),
            Models = models,
            Options = Options,
            Scheduler = Scheduler,
            Time = time ?? TimeProvider.System,
            Logging = logging ?? NullLoggerFactory.Instance,
            Seams = seams,
            Extension = Setup.Extension,
        };
        foreach (var feature in seams.Features)
            feature.Prepare(this, plan);
        return BookFactory.Start(plan, book => CreateObjects(book, models, hasContainer: services is not null));
    }

    /// <summary>If one object cannot be created, the book does not start, so the others are disposed here.</summary>
    [Unsupervised("The caller gets the error that matters. A failed disposal is logged.")]
    private void CreateObjects(Book book, CurrentModel models, bool hasContainer)
    {
        try
        {
            if (hasContainer)
                models.Objects.MakeAll(models.First.Injected);
            Setup.Extension?.Attach(book);
        }
        catch
        {
            _ = book.ReleaseObjectsAsync();
            throw;
        }
    }
}

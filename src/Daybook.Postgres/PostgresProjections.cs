using System.Collections.Concurrent;
using Daybook.Diagnostics;
using Daybook.Jobs;
using Daybook.Postgres.Builds;
using Daybook.Postgres.Documents;
using Daybook.Postgres.Events;
using Daybook.Postgres.Operations;
using Daybook.Postgres.Raw;
using Daybook.Postgres.Reactions;
using Daybook.Postgres.Schema;
using Daybook.Postgres.Tables;
using Daybook.Postgres.Writing;
using Daybook.Projections;
using Daybook.Reactions;
using Daybook.Scheduling;
using Microsoft.Extensions.Logging;

namespace Daybook.Postgres;

/// <summary>Stores read models in PostgreSQL, applying each event exactly once.</summary>
/// <remarks>
/// Each version of a projection has a table, in a dedicated schema that this class creates and migrates. Rows, checkpoint and epoch are
/// written in one transaction, and the statement that moves the checkpoint checks the epoch, so each event is applied exactly once and a
/// former owner cannot write. A crash of the server may undo the last transactions completely
/// (<see cref="PostgresProjectionOptions.SynchronousCommit"/>); the projection then repeats them. Versions are kept until an operator or a
/// removal drops them. Many nodes can use one schema concurrently.
/// </remarks>
public sealed class PostgresProjections
    : IProjectionSink, IRelationalSink, ICheckpointSink, ISupervisedSink, IRollbackAwareSink, ICodedSink,
        ITenantSink, IKeepsBuilds, IEventsTableSink, ILocatedSink, IHasJobs, IAsyncDisposable
{
    private readonly ConcurrentDictionary<ProjectionId, PostgresProjectionWriter> _writers = new();
    private readonly ConcurrentDictionary<BuildKey, (long CreatedAt, PostgresProjectionWriter Writer)> _builds = new();
    private readonly ConcurrentDictionary<ProjectionId, (Type Projection, Type Stored)> _codes = new();
    private readonly SharedWrites _shared;
    private readonly AsyncLock _sweeping;

    /// <summary>Creates the PostgreSQL store for read models. On first use, it connects and creates or migrates the schema.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>; the message names the option.</exception>
    public PostgresProjections(PostgresProjectionOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        options.Validate();
        Database = new PostgresDatabase(options with { Json = DocumentJson.Own(options.Json) });
        (_shared, _sweeping) = (new SharedWrites(Database), new AsyncLock(options.Scheduler));
        Jobs = new(options.Scheduler, TimeProvider.System);
        Jobs.Include(Database.Pool.Watch.Jobs);
    }

    internal PostgresDatabase Database { get; }

    internal JobSupervisor Jobs { get; }

    JobSupervisor IHasJobs.Jobs => Jobs;

    /// <summary>The first build of every requested projection.</summary>
    internal ICollection<PostgresProjectionWriter> Writers => _writers.Values;

    /// <summary>
    /// Connects to PostgreSQL and creates or migrates the read models' schema now, instead of on first use. Call it to detect database
    /// problems at startup.
    /// </summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.NewerFormat"/>: a newer version of Daybook made the schema.
    /// <see cref="ErrorCode.StoreFailed"/>: no database or user of that name, or rights are missing; the message names which.
    /// <see cref="ErrorCode.Unavailable"/>: no server answers, or it does not accept connections yet.</exception>
    public async ValueTask OpenAsync(CancellationToken cancellationToken = default)
    {
        using var guard = new GuardedToken(cancellationToken);
        var connection = await Database.OpenAsync(guard.Token).ConfigureAwait(false);
        await connection.DisposeAsync().ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public void Bind(Guid book) => Database.Book = book.ToString();

    long IVersionedSink.Layout => Database.Losses.Layout;

    IEnumerable<KeyValuePair<ProjectionId, string>> IVersionedSink.Missing => Database.Losses.Missing;

    ValueTask<string> ILocatedSink.LocateAsync(CancellationToken cancellationToken) => SinkIdentity.NameAsync(Database, cancellationToken);

    ValueTask ILocatedSink.WriteMarkAsync(Guid mark, CancellationToken cancellationToken) =>
        SinkIdentity.WriteMarkAsync(Database, mark, cancellationToken);

    ValueTask<Guid?> ILocatedSink.ReadMarkAsync(CancellationToken cancellationToken) =>
        SinkIdentity.ReadMarkAsync(Database, cancellationToken);

    /// <summary>One at a time, because any locked table holds a sweep up.</summary>
    async ValueTask ITenantSink.SweepAsync(string prefix, CancellationToken cancellationToken)
    {
        using var turn = await _sweeping.EnterAsync(cancellationToken).ConfigureAwait(false);
        await Database.InTransactionAsync(
            isDurable: true, connection => TenantRows.SweepAsync(connection, Database.Schema, prefix, cancellationToken), cancellationToken)
            .ConfigureAwait(false);
    }

    ValueTask<IReadOnlyList<KeptBuild>> IKeepsBuilds.ListBuildsAsync(CancellationToken cancellationToken) => Database.InTransactionAsync(
        isDurable: false, connection => new KeptBuilds(connection, Database.Schema).ListAsync(cancellationToken), cancellationToken);

    async ValueTask IKeepsBuilds.DropAsync(KeptBuild build, CancellationToken cancellationToken) => await Database.InTransactionAsync(
        isDurable: true, connection => new KeptBuilds(connection, Database.Schema).DropAsync(build, cancellationToken), cancellationToken)
        .ConfigureAwait(false);

    /// <inheritdoc/>
    public IProjectionWriter Writer<TDocument>(IDocumentProjection<TDocument> projection)
        where TDocument : class => Of(projection);

    /// <inheritdoc/>
    public IReadModel<TDocument> ReadModel<TDocument>(IDocumentProjection<TDocument> projection)
        where TDocument : class => new PostgresReadModel<TDocument>(Database, (DocumentTarget<TDocument>)Of(projection).Target);

    /// <summary>Creates the writer that Daybook uses to apply events to an <c>ITableProjection</c>'s table.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the class has no valid
    /// <see cref="ProjectionAttribute"/>, or its row type no key or a property that no column can hold.</exception>
    public IProjectionWriter Writer<TRow>(ITableProjection<TRow> projection)
        where TRow : class => Of(projection, typeof(TRow), id => new TableTarget<TRow>(Database, new BuildKey(id), projection));

    /// <summary>Creates the writer that Daybook uses to apply events to an <c>IRawProjection</c>'s tables.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the class has no valid
    /// <see cref="ProjectionAttribute"/>.</exception>
    public IProjectionWriter Writer(IRawProjection projection) =>
        Of(projection, typeof(IRawProjection),
            id => new RawTarget(new BuildKey(id), new RawStatements(Database, projection), projection.GetType()));

    /// <inheritdoc/>
    public IProjectionWriter Writer(IRelationalProjection projection) =>
        Of(projection, typeof(IRelationalProjection), id => new RawTarget(new BuildKey(id), projection, projection.GetType()));

    /// <summary>Creates the writer that Daybook uses to apply events to an <c>ISchemaProjection</c>'s tables.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the class has no valid
    /// <see cref="ProjectionAttribute"/>.</exception>
    public IProjectionWriter Writer(ISchemaProjection projection) =>
        Of(projection, typeof(ISchemaProjection), id => new SchemaTarget(Database, new BuildKey(id), projection));

    IProjectionWriter IEventsTableSink.EventsWriter(object projection) =>
        Of(projection, typeof(EventRow), id => new EventsTarget(Database, new BuildKey(id)));

    IEventRows IEventsTableSink.RowsOf(IProjectionWriter build) =>
        new PostgresEventRows(Database, (EventsTarget)((PostgresProjectionWriter)build).Target);

    /// <inheritdoc/>
    public ICheckpoints Checkpoints(string name)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        return new PostgresReactionCheckpoints(Database, Moves, name);
    }

    private CheckpointMoves Moves => field ??= new CheckpointMoves(Database);

    /// <inheritdoc/>
    public ValueTask<IReadOnlyList<ReactionProgress>> ReadProgressAsync(CancellationToken cancellationToken = default) =>
        PostgresReactionCheckpoints.ReadAllAsync(Database, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<IReadOnlyList<JournalOffset>?> ReadCheckpointsAsync(
        IReadOnlyList<CheckpointKey> keys, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(keys);
        return StoredCheckpoints.ReadAsync(Database, keys, cancellationToken);
    }

    ValueTask<IReadOnlyList<VersionCheckpoint>> IVersionedSink.ReadVersionsAsync(
        IReadOnlyList<ProjectionId> projections, bool isBackground, CancellationToken cancellationToken) =>
        StoredVersions.ReadAsync(Database, projections, isBackground, cancellationToken);

    async ValueTask<IProjectionWriter?> IVersionedSink.FormerWriterAsync(ProjectionId projection, CancellationToken cancellationToken)
    {
        using var guard = new GuardedToken(cancellationToken);
        var builds = await Database.InTransactionAsync(
            isDurable: false, connection => BuildRow.ReadAsync(connection, Database.Schema, guard.Token, projection.Name), guard.Token)
            .ConfigureAwait(false);
        var own = _writers[projection];
        return builds.MaxBy(row => row.Shown) is { } shown && shown.Key.Projection.Version == own.Target.FormerVersion
            ? BuildOf(own, shown)
            : null;
    }

    bool ICodedSink.CanRebuild(Type projection) =>
        projection.GetInterfaces().Any(each => each.IsGenericType && each.GetGenericTypeDefinition() == typeof(ITableProjection<>));

    ValueTask<IReadOnlyList<CodeEntry>> ICodedSink.ReadCodesAsync(CancellationToken cancellationToken) =>
        new StoredCodes(Database).ReadAsync(cancellationToken);

    ValueTask ICodedSink.AddCodeAsync(Func<IReadOnlyList<CodeEntry>, CodeEntry?> next, CancellationToken cancellationToken) =>
        new StoredCodes(Database).AddAsync(next, cancellationToken);

    /// <summary>Returns the qualified, quoted name of the view that shows a projection's current rows, for use in your own SQL.</summary>
    /// <remarks>Raw projections have no view.</remarks>
    /// <exception cref="ArgumentException">The projection has no name.</exception>
    public string ViewOf(ProjectionId projection)
    {
        ArgumentException.ThrowIfNullOrEmpty(projection.Name, nameof(projection));
        var running = _writers.Keys.FirstOrDefault(each => ComputedProjections.IsVersionOf(each, projection), projection);
        return BuildKey.Qualified(Database.Schema, new BuildKey(running).LiveView);
    }

    /// <summary>Returns the names of the PostgreSQL schemas in which a projection's data is stored and queried.</summary>
    /// <remarks>
    /// They are the names in use before any rebuild. To query the projection's data, use the schema that
    /// <see cref="ProjectionSchemas.Shown"/> names.
    /// </remarks>
    /// <param name="projection">The projection.</param>
    /// <param name="schema">The schema of the book, <see cref="PostgresProjectionOptions.Schema"/>.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the class has no valid
    /// <see cref="ProjectionAttribute"/>.</exception>
    public static ProjectionSchemas SchemasOf(ISchemaProjection projection, string schema)
    {
        ArgumentNullException.ThrowIfNull(projection);
        return new BuildKey(ProjectionId.Of(projection.GetType())).SchemasIn(new SchemaName(schema));
    }

    /// <inheritdoc/>
    public async ValueTask<IAsyncDisposable> SuperviseAsync(
        ProjectionHost host, TimeProvider time, ILoggerFactory logging, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(host);
        ArgumentNullException.ThrowIfNull(time);
        ArgumentNullException.ThrowIfNull(logging);
        if (Database.Options.Pool is null)
            Database.Pool.Watch.Logger = logging.CreateSafeLogger<PostgresProjections>();
        var supervisor = new BuildSupervisor(this, host, time, logging.CreateSafeLogger<PostgresProjections>());
        using var guard = new GuardedToken(cancellationToken);
        await supervisor.StartAsync(guard.Token).ConfigureAwait(false);
        return supervisor;
    }

    /// <inheritdoc/>
    public void ClaimTogether(IReadOnlyList<ProjectionId> projections) => Database.Entry = new SchemaEntry(Database, projections);

    /// <inheritdoc/>
    public async ValueTask RebuildAsync(string projection, CancellationToken cancellationToken = default) =>
        await new ProjectionOperations(Database.Options with { Pool = Database.Pool }, TextWriter.Null)
            .RebuildAsync(projection, waits: false, cancellationToken: cancellationToken).ConfigureAwait(false);

    /// <summary>
    /// Closes the PostgreSQL connections. Later operations throw a <c>DaybookException</c> with the code <see cref="ErrorCode.Closed"/>.
    /// </summary>
    public async ValueTask DisposeAsync()
    {
        await Jobs.DisposeAsync().ConfigureAwait(false);
        await Database.DisposeAsync().ConfigureAwait(false);
    }

    /// <summary>The writing side of a build of a requested projection. A build that has begun again gets a new one, and so new
    /// runners.</summary>
    internal PostgresProjectionWriter BuildOf(PostgresProjectionWriter first, BuildRow row)
    {
        var (build, createdAt) = (row.Key, row.CreatedAt);
        PostgresProjectionWriter New() =>
            new(Database, _shared, build == first.Target.Build ? first.Target : first.Target.Of(build));
        return _builds.AddOrUpdate(build, _ => (createdAt, build == first.Target.Build ? first : New()),
            (_, known) => known.CreatedAt == createdAt ? known : (createdAt, New())).Writer;
    }

    private PostgresProjectionWriter Of<TDocument>(IDocumentProjection<TDocument> projection)
        where TDocument : class => Of(projection, typeof(TDocument),
            id => new DocumentTarget<TDocument>(Database, new BuildKey(id), projection));

    private PostgresProjectionWriter Of(object projection, Type stored, Func<ProjectionId, IProjectionTarget> target)
    {
        ArgumentNullException.ThrowIfNull(projection);
        var (type, id) = (projection.GetType(), ProjectionId.Of(projection.GetType()));
        foreach (var other in _writers.Keys)
            BuildKey.RequireApart(id, other);
        var writer = _writers.GetOrAdd(id, key => new(Database, _shared, target(key)));
        var code = _codes.GetOrAdd(id, (type, stored));
        return code == (type, stored) ? writer : throw new DaybookException(ErrorCode.InvalidArgument,
            $"The class {type.Name}, which stores {stored.Name}, and the class {code.Projection.Name}, which stores {code.Stored.Name}, " +
            $"are both projection {id}; give each class and each kind of read model a different name.");
    }
}

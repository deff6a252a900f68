using System.Collections.Concurrent;
using Daybook.Jobs;
using Daybook.Ledgers;
using Daybook.Projections;
using Daybook.Reactions;
using Microsoft.Data.Sqlite;

namespace Daybook.Embedded.Sqlite;

/// <summary>Stores read models in one SQLite file.</summary>
/// <remarks>
/// <para>Each version of a projection has its own checkpoints and document table.</para>
/// <para>Rows, checkpoint and epoch are written in one transaction, so each event is applied exactly once and a former owner cannot write.
/// A power failure may lose the latest transactions, whose events are then applied again. A higher version of a
/// projection fills new tables from the first event, and the old tables are dropped when it has caught up.</para>
/// </remarks>
public sealed class SqliteProjections
    : IProjectionSink, IRelationalSink, ICheckpointSink, IRollbackAwareSink, ICodedSink, IPurgingStore, ITenantSink,
        IKeepsBuilds, IEventsTableSink, IHasJobs, IAsyncDisposable
{
    private readonly SqliteProjectionOptions _options;
    private readonly ConcurrentDictionary<ProjectionId, IProjectionWriter> _writers = new();
    private readonly ConcurrentDictionary<ProjectionId, string> _missing = new();

    /// <summary>Creates the SQLite store for read models. The file is opened on first use.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>; the message names the option.</exception>
    public SqliteProjections(SqliteProjectionOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        options.Validate();
        _options = options with { Path = Path.GetFullPath(options.Path), Json = DocumentJson.Own(options.Json) };
        Database = new SqliteDatabase(_options);
    }

    internal SqliteDatabase Database { get; }

    JobSupervisor IHasJobs.Jobs => Database.Jobs;

    long IVersionedSink.Layout => Database.ReadLayout();

    IEnumerable<KeyValuePair<ProjectionId, string>> IVersionedSink.Missing => _missing;

    private bool IsMissing => !Database.IsOpen && !File.Exists(Database.Path);

    ValueTask IPurgingStore.PurgeAsync(CancellationToken cancellationToken) =>
        IsMissing ? default : Database.ScrubAsync(isNeeded: true, rewrites: true);

    /// <summary>Opens the SQLite file now instead of on first use, so that a problem with it throws an exception at startup.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.NewerFormat"/>, <see cref="ErrorCode.Corrupted"/> or
    /// <see cref="ErrorCode.StoreFailed"/>; the message names the file.</exception>
    public async ValueTask OpenAsync(CancellationToken cancellationToken = default) =>
        await Database.Writes.RunAsync(static _ => true, cancellationToken).ConfigureAwait(false);

    /// <summary>Checks the SQLite file for corruption, and returns the problems found. Projections keep running meanwhile.</summary>
    /// <remarks>It verifies the file's structure, and the checksums of all documents and saved projection positions.</remarks>
    /// <returns>Descriptions of up to 100 problems, or an empty list. Move a damaged file away to have it rebuilt.</returns>
    /// <exception cref="DaybookException"><see cref="ErrorCode.NewerFormat"/>, <see cref="ErrorCode.StoreFailed"/> or
    /// <see cref="ErrorCode.Unavailable"/>: the file cannot be opened.</exception>
    public async ValueTask<IReadOnlyList<string>> VerifyAsync(CancellationToken cancellationToken = default)
    {
        await OpenAsync(cancellationToken).ConfigureAwait(false);
        var session = Database.Rent();
        try
        {
            return new SqliteVerification(session, cancellationToken).Run();
        }
        finally
        {
            Database.Return(session);
        }
    }

    async ValueTask ITenantSink.SweepAsync(string prefix, CancellationToken cancellationToken)
    {
        if (IsMissing)
            return;
        await Database.Writes.RunAsync(scope => SqliteTenants.Sweep(scope.Session, prefix), cancellationToken).ConfigureAwait(false);
        await Database.FlushAsync().ConfigureAwait(false);
        await Database.ScrubAsync(isNeeded: true, rewrites: true).ConfigureAwait(false);
    }

    async ValueTask<IReadOnlyList<KeptBuild>> IKeepsBuilds.ListBuildsAsync(CancellationToken cancellationToken) => IsMissing
        ? []
        : await ReadAsync(session => SqliteBuilds.List(session, [.. _writers.Values.OfType<SqliteWriter>()]), cancellationToken)
            .ConfigureAwait(false);

    ValueTask IKeepsBuilds.DropAsync(KeptBuild build, CancellationToken cancellationToken)
    {
        var wasLent = _writers.Keys.Any(own => own.Name == build.Projection.Name && LoanOf(own)?.HasLent(build.Projection) == true);
        return Database.Writes.RunAsync(scope => SqliteBuilds.Drop(scope.Session, Database, build.Projection, wasLent), cancellationToken);
    }

    /// <inheritdoc/>
    public void Bind(Guid book) => Database.Book = book.ToString();

    /// <inheritdoc/>
    public IProjectionWriter Writer<TDocument>(IDocumentProjection<TDocument> projection)
        where TDocument : class => Of(projection);

    /// <inheritdoc/>
    public IReadModel<TDocument> ReadModel<TDocument>(IDocumentProjection<TDocument> projection)
        where TDocument : class => new SqliteReadModel<TDocument>(Database, Of(projection), _options.Json);

    /// <inheritdoc/>
    public IProjectionWriter Writer(IRelationalProjection projection)
    {
        ArgumentNullException.ThrowIfNull(projection);
        return _writers.GetOrAdd(ProjectionId.Of(projection.GetType()), id => new SqliteRelationalWriter(Database, id, projection));
    }

    IProjectionWriter IEventsTableSink.EventsWriter(object projection) =>
        _writers.GetOrAdd(ProjectionId.Of(projection.GetType()), id => new SqliteEventsWriter(Database, id));

    IEventRows IEventsTableSink.RowsOf(IProjectionWriter build) => (SqliteEventsWriter)build;

    /// <inheritdoc/>
    public ICheckpoints Checkpoints(string name) => new SqliteReactionCheckpoints(Database, name);

    /// <inheritdoc/>
    public async ValueTask<IReadOnlyList<JournalOffset>?> ReadCheckpointsAsync(
        IReadOnlyList<CheckpointKey> keys, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(keys);
        if (IsMissing)
            return new JournalOffset[keys.Count];
        return await ReadAsync(Read, cancellationToken).ConfigureAwait(false);

        IEnumerable<JournalOffset> Read(SqliteSession session)
        {
            var lost = keys.Select(key => key.Projection).Distinct().Where(projection => IsLost(session, projection)).ToHashSet();
            return keys.Select(key => lost.Contains(key.Projection) ? default
                : new SqliteCheckpoints(key.Projection, Database).Next(session, key.Partition));
        }
    }

    async ValueTask<IReadOnlyList<VersionCheckpoint>> IVersionedSink.ReadVersionsAsync(
        IReadOnlyList<ProjectionId> projections, bool isBackground, CancellationToken cancellationToken) => IsMissing
        ? []
        : await ReadAsync(session => projections.SelectMany(each => VersionsOf(session, each)), cancellationToken)
            .ConfigureAwait(false);

    ValueTask<IProjectionWriter?> IVersionedSink.FormerWriterAsync(ProjectionId projection, CancellationToken cancellationToken) =>
        new(LoanOf(projection)?.Lent);

    async ValueTask<IReadOnlyList<CodeEntry>> ICodedSink.ReadCodesAsync(CancellationToken cancellationToken) =>
        IsMissing ? [] : await ReadAsync(SqliteCodes.Read, cancellationToken).ConfigureAwait(false);

    ValueTask ICodedSink.AddCodeAsync(Func<IReadOnlyList<CodeEntry>, CodeEntry?> next, CancellationToken cancellationToken) =>
        Database.Writes.RunAsync(scope => SqliteCodes.Add(scope.Session, next), cancellationToken);

    /// <summary>
    /// Waits for the current transaction, if any, and closes the file. Every later call fails with <see cref="ErrorCode.Closed"/>.
    /// </summary>
    public ValueTask DisposeAsync() => Database.DisposeAsync();

    private IEnumerable<VersionCheckpoint> VersionsOf(SqliteSession session, ProjectionId projection)
    {
        var isLost = IsLost(session, projection); // first, because the repair rewinds the checkpoints
        return (LoanOf(projection)?.ReadVersions(session) ?? SqliteVersions.Read(session, projection.Name))
            .Select(each => each with { IsMissing = isLost && each.Projection == projection });
    }

    private SqliteLoan? LoanOf(ProjectionId projection) => (_writers.GetValueOrDefault(projection) as SqliteWriter)?.Loan;

    /// <summary>Also notes the missing tables for health checks.</summary>
    private bool IsLost(SqliteSession session, ProjectionId projection)
    {
        if (_writers.GetValueOrDefault(projection) is not SqliteWriter writer)
            return false;
        var isLost = writer.IsLost(session);
        var missing = string.Join(", ", writer.Tables(session).Where(table => !SqliteSchema.Has(session, table)));
        if (missing.Length > 0 && new SqliteCheckpoints(projection, Database).HasStarted(session))
            _missing[projection] = $"lacks {missing} in '{Database.Path}'{(isLost ? "" : "; to rebuild it, drop its other tables")}";
        else
            _missing.TryRemove(projection, out _);
        return isLost;
    }

    private async ValueTask<List<T>> ReadAsync<T>(Func<SqliteSession, IEnumerable<T>> read, CancellationToken cancellationToken)
    {
        if (!Database.IsOpen)
            await OpenAsync(cancellationToken).ConfigureAwait(false);
        SqliteSession? session = null;
        try
        {
            session = Database.Rent();
            return [.. read(session)];
        }
        catch (SqliteException error)
        {
            session?.Dispose();
            session = null;
            throw SqliteErrors.From(error, Database.Path);
        }
        finally
        {
            if (session is not null)
                Database.Return(session);
        }
    }

    private SqliteProjectionWriter<TDocument> Of<TDocument>(IDocumentProjection<TDocument> projection)
        where TDocument : class
    {
        ArgumentNullException.ThrowIfNull(projection);
        var id = ProjectionId.Of(projection.GetType());
        return (SqliteProjectionWriter<TDocument>)_writers.GetOrAdd(id,
            _ => new SqliteProjectionWriter<TDocument>(Database, id, projection, _options));
    }
}

using Daybook.Projections;
using Daybook.Scheduling;

namespace Daybook.Embedded.Sqlite;

/// <summary>One version of a projection in SQLite.</summary>
internal sealed class SqliteProjectionWriter<TDocument>(SqliteDatabase database, IDocumentProjection<TDocument> projection,
    SqliteProjectionOptions options)
    : SqliteWriter(database, ProjectionId.Of(projection.GetType()), ProjectionAttribute.IsAtomic(projection.GetType()))
    where TDocument : class
{
    private readonly Scheduler _scheduler = options.Scheduler;

    internal SqliteDocuments<TDocument> Documents { get; } = new(ProjectionId.Of(projection.GetType()), projection, options);

    internal SqliteIndexer<TDocument> Indexer => field ??= new(Database, Documents, _scheduler);

    public override async ValueTask<JournalOffset> StartAsync(PartitionId partition, Epoch epoch,
        CancellationToken cancellationToken = default)
    {
        var (next, isIndexing) = await Database.Writes.RunAsync(
            scope =>
            {
                SqliteSchema.CreateTable(scope.Session, Projection);
                SqliteContents.Check(scope.Session, Projection, Database.Path);
                Documents.Shapes.Admit(scope.Session);
                return (Claim(scope.Session, partition, epoch), Indexer.Start(scope.Session));
            },
            cancellationToken).ConfigureAwait(false);
        if (isIndexing)
            Indexer.Continue();
        return next;
    }

    protected override async ValueTask WriteAsync(ProjectionBatch batch, AtomicBatch? atomic, CancellationToken cancellationToken)
    {
        await Database.Writes.RunAsync(scope => Apply(scope, batch, atomic), cancellationToken).ConfigureAwait(false);
        await ScrubAsync(batch, Documents.Concerns).ConfigureAwait(false);
    }

    public override async ValueTask CaughtUpAsync(PartitionId partition, Epoch epoch, CancellationToken cancellationToken = default)
    {
        var dropped = await Database.Writes.RunAsync(
            scope =>
            {
                Checkpoints.MarkCaughtUp(scope.Session, partition, epoch);
                return DropOutdated(scope.Session);
            },
            cancellationToken).ConfigureAwait(false);
        await Database.ScrubAsync(dropped > 0, rewrites: false).ConfigureAwait(false); // a rebuild is one way to remove personal data
    }

    /// <summary>Makes the table for readers that come before the first start, and checks that they can read it.</summary>
    internal ValueTask CreateTableAsync(CancellationToken cancellationToken) =>
        Database.Writes.RunAsync(
            scope =>
            {
                SqliteSchema.CreateTable(scope.Session, Projection);
                Documents.Shapes.Check(scope.Session);
            },
            cancellationToken);

    protected override void Compare(SqliteSession session)
    {
        base.Compare(session);
        Documents.Shapes.Check(session);
    }

    private void Apply(SqliteTransactionScope scope, ProjectionBatch batch, AtomicBatch? atomic)
    {
        if (!IsNew(scope.Session, batch, atomic, out var next))
            return;
        scope.WriteLater(Documents);
        Documents.Fold(scope.Session, batch, next);
        Advance(scope.Session, batch, atomic, next);
    }

    private int DropOutdated(SqliteSession session)
    {
        var versions = Checkpoints.Outdated(session);
        foreach (var version in versions)
        {
            SqliteIndexCatalog.DropAll(session, SqliteSchema.TableOf(Projection.Name, version));
            session.Execute($"DROP TABLE IF EXISTS {SqliteSchema.TableOf(Projection.Name, version)}");
            SqliteContents.Remove(session, SqliteSchema.TableOf(Projection.Name, version));
            SqliteShapes.Remove(session, SqliteSchema.TableOf(Projection.Name, version));
            Checkpoints.Remove(session, version);
            Positions.Remove(session, version);
        }
        return versions.Count;
    }
}

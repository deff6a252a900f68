using Daybook.Projections;

namespace Daybook.Embedded.Sqlite;

/// <summary>Writes and revises the events table in SQLite.</summary>
internal sealed class SqliteEventsWriter(SqliteDatabase database, ProjectionId projection)
    : SqliteWriter(database, projection), IEventRows
{
    private long _changes = 1; // an earlier process may have left traces
    private long _purged;

    /// <summary>Starts from the first event if somebody has dropped the table.</summary>
    public override ValueTask<JournalOffset> StartAsync(PartitionId partition, Epoch epoch,
        CancellationToken cancellationToken = default) =>
        Database.Writes.RunAsync(
            scope =>
            {
                if (!SqliteEventsTable.Exists(scope.Session) || !Checkpoints.HasStarted(scope.Session))
                {
                    Rewind(scope.Session);
                    SqliteEventsTable.CreateEmpty(scope.Session);
                }
                SqliteEventsTable.AddSequence(scope.Session);
                return Checkpoints.Claim(scope.Session, partition, epoch);
            },
            cancellationToken);

    public override ValueTask CaughtUpAsync(PartitionId partition, Epoch epoch, CancellationToken cancellationToken = default) =>
        Database.Writes.RunAsync(scope => Checkpoints.MarkCaughtUp(scope.Session, partition, epoch), cancellationToken);

    public ValueTask<(List<TableMark> Marks, JournalOffset? First)> ReadAsync(PartitionId partition, CancellationToken cancellationToken) =>
        Database.Writes.RunAsync(
            scope => (SqliteEventsTable.Marks(scope.Session, partition), SqliteEventsTable.First(scope.Session, partition)),
            cancellationToken);

    public ValueTask ReviseAsync(TableRevision revision, CancellationToken cancellationToken) => Database.Writes.RunAsync(
        scope =>
        {
            var (session, partition) = (scope.Session, revision.Partition);
            var checkpoint = Checkpoints.Claimed(session, partition, revision.Epoch);
            revision.Check(Projection, checkpoint.Epoch, checkpoint.Next, SqliteEventsTable.Unmark(session, partition, revision.Removed));
            if (SqliteEventsTable.Replace(session, revision) > 0)
                Interlocked.Increment(ref _changes);
            SqliteEventsTable.Mark(session, partition, revision.Added);
        },
        cancellationToken);

    public async ValueTask ScrubAsync(bool isThorough)
    {
        await Database.FlushAsync().ConfigureAwait(false);
        var changes = Interlocked.Read(ref _changes);
        if (changes == Interlocked.Read(ref _purged))
            return;
        if (!isThorough)
        {
            await Database.ScrubAsync(isNeeded: true, rewrites: true).ConfigureAwait(false);
            return;
        }
        await Database.PurgeAsync().ConfigureAwait(false);
        Interlocked.Exchange(ref _purged, changes);
    }

    internal override IReadOnlyList<string> Tables(SqliteSession session) => ["projection_events"];

    internal override bool IsLost(SqliteSession session) => !SqliteEventsTable.Exists(session) && Checkpoints.HasStarted(session);

    protected override async ValueTask WriteAsync(
        ProjectionBatch batch, AtomicBatch? atomic, Task gathered, CancellationToken cancellationToken)
    {
        await Database.Writes.RunWithOthersAsync(
            scope =>
            {
                if (!IsNew(scope.Session, batch, atomic, out var next))
                    return;
                var rows = EventRow.In(batch, next);
                SqliteEventsTable.Insert(scope.Session, rows);
                SqliteEventsTable.Mark(scope.Session, batch.Partition, TableMark.Of(rows));
                Advance(scope.Session, batch, atomic, next);
            },
            gathered, cancellationToken).ConfigureAwait(false);
        await Database.ScrubAsync(isNeeded: false, rewrites: false).ConfigureAwait(false);
    }
}

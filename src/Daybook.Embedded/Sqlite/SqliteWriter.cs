using Daybook.Projections;

namespace Daybook.Embedded.Sqlite;

/// <summary>What writers of documents and of other tables have in common: their checkpoints.</summary>
internal abstract class SqliteWriter(SqliteDatabase database, ProjectionId projection) : IProjectionWriter
{
    public ProjectionId Projection => projection;

    protected SqliteDatabase Database => database;

    protected SqliteCheckpoints Checkpoints { get; } = new(projection, database);

    public abstract ValueTask<JournalOffset> StartAsync(PartitionId partition, Epoch epoch, CancellationToken cancellationToken = default);

    public abstract ValueTask ApplyAsync(ProjectionBatch batch, CancellationToken cancellationToken = default);

    public abstract ValueTask CaughtUpAsync(PartitionId partition, Epoch epoch, CancellationToken cancellationToken = default);

    public ValueTask DisownAsync(PartitionId partition, Epoch epoch, JournalOffset head, CancellationToken cancellationToken = default) =>
        database.Writes.RunAsync(scope => Checkpoints.Disown(scope.Session, partition, epoch, head), cancellationToken);

    public ValueTask<int> SkippedAsync(PartitionId partition, CancellationToken cancellationToken = default) =>
        database.Writes.RunAsync(scope => Checkpoints.Skipped(scope.Session, partition), cancellationToken);

    public ValueTask FlushAsync(CancellationToken cancellationToken = default) => database.FlushAsync();

    /// <summary>Removes the traces of what a committed batch has deleted about forgotten subjects.</summary>
    /// <param name="batch">The batch.</param>
    /// <param name="concerns">Whether the projection changes anything for an event.</param>
    protected async ValueTask ScrubAsync(ProjectionBatch batch, Func<ProjectedEvent, bool> concerns)
    {
        var hasForgotten = batch.Events.Any(projected => projected.Body is DataSubjectForgotten && concerns(projected));
        // A rebuild replays every erasure, and has not seen the data that they erased.
        var isLive = hasForgotten && await database.Writes
            .RunAsync(scope => Checkpoints.Claimed(scope.Session, batch.Partition, batch.Epoch).CaughtUp, CancellationToken.None)
            .ConfigureAwait(false);
        await database.ScrubAsync(hasForgotten, rewrites: isLive).ConfigureAwait(false);
    }
}

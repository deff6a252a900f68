using Daybook.Projections;

namespace Daybook.Embedded.Sqlite;

/// <summary>What writers of documents and of other tables have in common: their checkpoints.</summary>
internal abstract class SqliteWriter(SqliteDatabase database, ProjectionId projection)
    : IAtomicWriter, ICheckedWriter, IGroupedWriter
{
    public ProjectionId Projection => projection;

    public bool IsShared => false;

    /// <summary>Null unless the projection has a former version that readers may see.</summary>
    internal SqliteLoan? Loan { get; private protected init; }

    protected SqliteDatabase Database => database;

    protected SqliteCheckpoints Checkpoints { get; } = new(projection, database);

    protected SqlitePositions Positions { get; } = new(projection, database);

    public abstract ValueTask<JournalOffset> StartAsync(PartitionId partition, Epoch epoch, CancellationToken cancellationToken = default);

    public async ValueTask ApplyAsync(ProjectionBatch batch, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(batch);
        ArgumentNullException.ThrowIfNull(batch.Events, nameof(batch));
        await WriteAsync(batch, null, Task.CompletedTask, cancellationToken).ConfigureAwait(false);
    }

    public ValueTask ApplyAsync(AtomicBatch batch, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(batch);
        return WriteAsync(batch.Whole, batch, batch.Gathered ?? Task.CompletedTask, cancellationToken);
    }

    /// <summary>One process runs the projections of a file, so it needs no claim to keep others from deciding.</summary>
    public ValueTask<string?> ChooseOrderAsync(PartitionId partition, Epoch epoch, string? start, CancellationToken cancellationToken) =>
        database.Writes.RunAsync(
            scope => Positions.Choose(scope.Session, start, Checkpoints.HasStarted(scope.Session)), cancellationToken);

    public virtual DocumentWeight? Weight => null;

    public virtual int MaxEvents => int.MaxValue;

    public virtual bool Ignores(ProjectedEvent projected) => false;

    public ValueTask ApplyAsync(ProjectionBatch batch, Task gathered, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(batch?.Events, nameof(batch));
        return batch.Events.Count > 0
            ? WriteAsync(batch, null, gathered, cancellationToken)
            : MoveAsync(batch, gathered, cancellationToken);
    }

    public ValueTask<string> ReadPositionAsync(CancellationToken cancellationToken = default) =>
        database.Writes.RunAsync(scope => Positions.Find(scope.Session) ?? "", cancellationToken);

    public ValueTask<string?> ReadCurrentPositionAsync(CancellationToken cancellationToken) => !File.Exists(database.Path)
        ? default
        : database.Writes.RunAsync(
            scope => HasSeveralPartitions(scope.Session) && Positions.Find(scope.Session) is not "" and var found ? found ?? "" : null,
            cancellationToken);

    public abstract ValueTask CaughtUpAsync(PartitionId partition, Epoch epoch, CancellationToken cancellationToken = default);

    public ValueTask DisownAsync(PartitionId partition, Epoch epoch, JournalOffset head, CancellationToken cancellationToken = default) =>
        database.Writes.RunAsync(scope => Checkpoints.Disown(scope.Session, partition, epoch, head), cancellationToken);

    public ValueTask<int> SkippedAsync(PartitionId partition, CancellationToken cancellationToken = default) =>
        database.Writes.RunAsync(scope => Checkpoints.Skipped(scope.Session, partition), cancellationToken);

    public ValueTask FlushAsync(CancellationToken cancellationToken = default) => database.FlushAsync();

    /// <inheritdoc cref="IRefoldWriter.ReadProgressAsync"/>
    public ValueTask<ReadModelProgress> ReadProgressAsync(CancellationToken cancellationToken = default) =>
        database.Writes.RunAsync(scope => Progress(scope.Session), cancellationToken);

    /// <inheritdoc cref="IRefoldWriter.SaveLastRemovalAsync"/>
    public ValueTask SaveLastRemovalAsync(long number, bool onlyIfNew, CancellationToken cancellationToken = default) =>
        database.Writes.RunAsync(
            scope =>
            {
                if (!onlyIfNew || !Checkpoints.HasStarted(scope.Session))
                    SqliteRemovals.Save(scope.Session, projection, number);
            },
            cancellationToken);

    public virtual void CheckCode()
    {
    }

    public ValueTask<DaybookException?> CompareAsync(CancellationToken cancellationToken) => !File.Exists(database.Path)
        ? default
        : database.Writes.RunAsync(scope => FindChange(scope.Session), cancellationToken);

    internal ReadModelProgress Progress(SqliteSession session) => SqliteRemovals.ReadProgress(session, projection, Positions.Find(session));

    /// <summary>The tables that a version which has started must have, as far as they are known.</summary>
    internal abstract IReadOnlyList<string> Tables(SqliteSession session);

    /// <summary>Whether it has started and its tables were dropped since. Its checkpoints count for nothing then.</summary>
    internal virtual bool IsLost(SqliteSession session) =>
        Tables(session) is [_, ..] tables && !tables.Any(table => SqliteSchema.Has(session, table)) && Checkpoints.HasStarted(session);

    /// <summary>Makes all runners of the version begin again.</summary>
    protected void Rewind(SqliteSession session)
    {
        Checkpoints.Rewind(session);
        if (Positions.Find(session) is { } position)
            Positions.Write(session, StoredOrder.StartOf(position));
    }

    /// <summary>Compares the code with a version that has started.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: it needs a new version.</exception>
    protected virtual void Compare(SqliteSession session)
    {
    }

    /// <summary>Writes a batch in one transaction, between <see cref="IsNew"/> and <see cref="Advance"/>.</summary>
    /// <param name="batch">The events.</param>
    /// <param name="atomic">What an ordered build stores with them; null for any other.</param>
    /// <param name="gathered">Completes when the batches that may share its transaction are queued.</param>
    /// <param name="cancellationToken">Stops waiting for the batch's turn.</param>
    protected abstract ValueTask WriteAsync(ProjectionBatch batch, AtomicBatch? atomic, Task gathered, CancellationToken cancellationToken);

    /// <summary>Whether a batch has events that are not applied yet: those from the offset <paramref name="next"/> on.</summary>
    protected bool IsNew(SqliteSession session, ProjectionBatch batch, AtomicBatch? atomic, out JournalOffset next)
    {
        if (atomic is null)
            return Checkpoints.IsNew(session, batch, out next);
        var claimed = Checkpoints.Claimed(session, batch.Partition, batch.Epoch); // first, because a new file has no table of positions
        atomic.Check(projection, claimed.Epoch, Positions.Read(session));
        next = default;
        return true;
    }

    protected void Advance(SqliteSession session, ProjectionBatch batch, AtomicBatch? atomic, JournalOffset from)
    {
        if (atomic is null)
        {
            Checkpoints.Advance(session, batch, from);
            return;
        }
        foreach (var moved in atomic.Checkpoints)
            Checkpoints.Advance(session, moved, moved.First);
        foreach (var skipped in batch.Skipped)
            Checkpoints.Skip(session, skipped);
        Positions.Write(session, atomic.Position);
    }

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

    /// <summary>Stores the checkpoint of a batch without events.</summary>
    private async ValueTask MoveAsync(ProjectionBatch batch, Task gathered, CancellationToken cancellationToken)
    {
        await database.Writes.RunWithOthersAsync(
            scope =>
            {
                if (Checkpoints.IsNew(scope.Session, batch, out var next))
                    Checkpoints.Advance(scope.Session, batch, next);
            },
            gathered, cancellationToken).ConfigureAwait(false);
        await database.ScrubAsync(isNeeded: false, rewrites: false).ConfigureAwait(false);
    }

    private bool HasSeveralPartitions(SqliteSession session) =>
        SqliteVersions.Read(session, projection.Name).Any(each => each.Projection == projection && each.Partition.Value > 0);

    private DaybookException? FindChange(SqliteSession session)
    {
        try
        {
            if (Checkpoints.HasStarted(session) && !IsLost(session))
                Compare(session);
            return null;
        }
        catch (DaybookException refusal) when (refusal.Code == ErrorCode.InvalidArgument)
        {
            return refusal;
        }
    }
}

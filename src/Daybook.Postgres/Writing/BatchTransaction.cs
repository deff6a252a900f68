using System.Data;
using Daybook.Postgres.Pooling;
using Daybook.Postgres.Schema;
using Daybook.Postgres.Watching;
using Daybook.Projections;
using Daybook.Scheduling;
using Npgsql;

namespace Daybook.Postgres.Writing;

/// <summary>
/// The transaction of a batch, in two round trips: begin, read checkpoint and rows; fold in memory; advance the checkpoint, write rows,
/// commit. It is REPEATABLE READ: a transaction that changes a row changed by another since it was read fails, and is repeated. So
/// partitions may share rows, even across nodes, and no row is locked while the projection's code runs.
/// </summary>
internal sealed class BatchTransaction(
    PostgresDatabase database, BuildKey build, CheckpointCommands checkpoints, PositionCommands positions)
{
    private const int CarefulBatches = 64;

    private readonly SkipCommands _skips = new(build, database);
    private readonly AsyncLock _oneByOne = new(database.Options.Scheduler);

    /// <summary>Two builds that wait for locks still leave connections to the others, such as the one that a switch waits for.</summary>
    private readonly AsyncLock _places =
        new(database.Options.Scheduler, Math.Max(1, database.Pool.Budget.MostOf(ConnectionUse.Writer) / 3));
    private int _careful;

    /// <summary>Set once the server has timed a batch out.</summary>
    private volatile bool _liftsTimeouts;

    /// <summary>Applies a batch, or finds that it has already been applied. The caller holds the partition's turn and clears the fold
    /// afterwards.</summary>
    internal async ValueTask ApplyAsync(ProjectionBatch batch, AtomicBatch? atomic, PartitionWork work, CancellationToken cancellationToken)
    {
        for (var attempt = 0; ; attempt++)
        {
            // Partitions that conflicted in a row will conflict again, so this node runs them one by one for a while. Other nodes still
            // conflict, and retry.
            var careful = Volatile.Read(ref _careful) > 0 && Interlocked.Decrement(ref _careful) >= 0;
            using var turn = careful ? await _oneByOne.EnterAsync(cancellationToken).ConfigureAwait(false) : null;
            try
            {
                if (await TryApplyAsync(batch, atomic, work, cancellationToken).ConfigureAwait(false))
                    return;
            }
            catch (PostgresException conflict) when (PostgresErrors.IsConflict(conflict) && attempt < database.Options.ConflictRetries)
            {
                Volatile.Write(ref _careful, CarefulBatches);
            }
            catch (Exception error) when (PostgresErrors.MayBeServerTimeout(error))
            {
                _liftsTimeouts = true;
                throw;
            }
            work.Fold.Clear();
        }
    }

    /// <summary>False when the batch must be repeated: the checkpoint was not the expected one (it is now known), or the batch must be
    /// split.</summary>
    private async ValueTask<bool> TryApplyAsync(
        ProjectionBatch batch, AtomicBatch? atomic, PartitionWork work, CancellationToken cancellationToken)
    {
        var from = atomic is null ? work.Expected ?? batch.First : default;
        var poison = Plan(batch, work, from);
        using var place = await _places.EnterAsync(cancellationToken).ConfigureAwait(false);
        await using var connection = await database.OpenAsync(cancellationToken, consumer: build.Projection.Name).ConfigureAwait(false);
        // sent with the next command
        await using var transaction = await connection.BeginTransactionAsync(IsolationLevel.RepeatableRead,
            cancellationToken).ConfigureAwait(false);
        var (next, epoch, position) = await BeginAsync(
            connection, batch, atomic is not null, poison is null ? work.Fold : null, cancellationToken).ConfigureAwait(false);
        if (epoch < batch.Epoch && work.Claimed == batch.Epoch)
            throw PostgresErrors.ClaimLost(build.Projection, batch.Partition, batch.Epoch, epoch, database);
        atomic?.Check(build.Projection, epoch, position);
        if (atomic is null)
        {
            var isNew = new CheckpointRules(build.Projection).CheckBatch(batch, epoch, next);
            work.Expected = next;
            if (!isNew || next != from)
                return !isNew;
        }
        if (poison is not null)
            throw poison;
        await work.Fold.FoldAsync(transaction, cancellationToken).ConfigureAwait(false);
        // The point of no return: from here on the token has no effect.
        if (!await CommitAsync(connection, batch, work, Advance(batch, atomic, next)).ConfigureAwait(false))
            return false;
        work.Expected = batch.Next;
        return true;
    }

    /// <summary>Checkpoints are locked in the order of their partitions, as a switch of builds locks them.</summary>
    private NpgsqlBatchCommand[] Advance(ProjectionBatch batch, AtomicBatch? atomic, JournalOffset from) => atomic is null
        ? [checkpoints.Advance(batch, from)]
        : [.. atomic.Checkpoints.Select(moved => checkpoints.Advance(moved, moved.First)), positions.Write(atomic.Position)];

    // An event is poison only for the current owner and only after the checkpoint, so the checkpoint is read first.
    private static PoisonEventException? Plan(ProjectionBatch batch, PartitionWork work, JournalOffset from)
    {
        try
        {
            work.Fold.Plan(batch, from);
            return null;
        }
        catch (PoisonEventException poison)
        {
            return poison;
        }
    }

    private async ValueTask<(JournalOffset Next, Epoch Epoch, string? Position)> BeginAsync(
        NpgsqlConnection connection, ProjectionBatch batch, bool isOrdered, IPartitionFold? fold, CancellationToken cancellationToken)
    {
        await using var begin = new NpgsqlBatch(connection) { BatchCommands = { connection.Mark(_liftsTimeouts) } };
        if (!database.Options.SynchronousCommit)
            begin.BatchCommands.Add(new("set local synchronous_commit to off"));
        begin.BatchCommands.Add(checkpoints.Read(batch.Partition));
        if (isOrdered)
            begin.BatchCommands.Add(positions.Read());
        var load = fold?.Load();
        if (load is not null)
            begin.BatchCommands.Add(load);
        await using var reader = await begin.ExecuteReaderAsync(cancellationToken).ConfigureAwait(false);
        await reader.NextResultAsync(cancellationToken).ConfigureAwait(false); // past the mark
        var row = await CheckpointCommands.RowAsync(reader, cancellationToken).ConfigureAwait(false);
        var hasPosition = isOrdered && await reader.NextResultAsync(cancellationToken).ConfigureAwait(false)
            && await reader.ReadAsync(cancellationToken).ConfigureAwait(false);
        var position = hasPosition ? reader.GetString(0) : null;
        if (load is not null && await reader.NextResultAsync(cancellationToken).ConfigureAwait(false))
            await fold!.LoadedAsync(reader, cancellationToken).ConfigureAwait(false);
        return (row.Next, row.Epoch, position);
    }

    private async ValueTask<bool> CommitAsync(
        NpgsqlConnection connection, ProjectionBatch batch, PartitionWork work, NpgsqlBatchCommand[] advances)
    {
        await using var commit = new NpgsqlBatch(connection);
        if (await database.HistoryCheckAsync(connection, CancellationToken.None).ConfigureAwait(false) is { Length: > 0 } check)
            commit.BatchCommands.Add(new(check));
        foreach (var write in advances.Concat(work.Fold.Writes()))
            commit.BatchCommands.Add(write);
        foreach (var skipped in batch.Skipped)
            commit.BatchCommands.Add(_skips.Add(skipped));
        commit.AddCommit();
        try
        {
            await commit.ExecuteNonQueryAsync(CancellationToken.None).ConfigureAwait(false);
            return true;
        }
        catch (PostgresException refused) when (refused.SqlState == PostgresErrors.Overtaken)
        {
            // Not observed, because REPEATABLE READ reports a conflict first; the statement still decides.
            throw ProjectionErrors.Stale(build.Projection, batch.Partition, batch.Epoch, batch.Epoch);
        }
        catch (PostgresException refused) when (PostgresErrors.IsBadValue(refused))
        {
            await connection.ExecuteAsync("rollback", CancellationToken.None).ConfigureAwait(false);
            if (work.Fold.TakeApart())
                return false;
            if (await work.Fold.BlameAsync(connection, refused, CancellationToken.None).ConfigureAwait(false) is { } poison)
                throw poison;
            throw;
        }
    }
}

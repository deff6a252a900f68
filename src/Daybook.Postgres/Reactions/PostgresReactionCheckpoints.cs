using Daybook.Postgres.Pooling;
using Daybook.Postgres.Schema;
using Daybook.Postgres.Writing;
using Daybook.Projections;
using Daybook.Reactions;
using Npgsql;

namespace Daybook.Postgres.Reactions;

/// <summary>The progress of reactions. It is kept in the projections' checkpoint table.</summary>
internal sealed class PostgresReactionCheckpoints(PostgresDatabase database, CheckpointMoves moves, string name) : ICheckpoints
{
    private readonly string _first =
        $"insert into {database.Schema}.checkpoints (projection, version, partition, next_offset, epoch) values ($1, 1, $2, $3, 0) on " +
        "conflict do nothing";

    private readonly CheckpointCommands _checkpoints = new(new BuildKey(new ProjectionId(name, 1)), database);
    private readonly SkipCommands _skips = new(new BuildKey(new ProjectionId(name, 1)), database);

    /// <summary>The progress of all reactions of the book that the database was bound to.</summary>
    public static async ValueTask<IReadOnlyList<ReactionProgress>> ReadAllAsync(PostgresDatabase database,
        CancellationToken cancellationToken)
    {
        try
        {
            await using var connection = await database.OpenExistingAsync(ConnectionUse.Store, cancellationToken).ConfigureAwait(false);
            return await connection.QueryAsync(
                $"select projection, partition, next_offset from {database.Schema}.checkpoints where starts_with(projection, $1) and " +
                "coalesce(book, $2) = $2",
                row => new ReactionProgress(
                    row.GetString(0), new Position(new PartitionId(row.GetInt32(1)), new JournalOffset(row.GetInt64(2)))),
                cancellationToken, ProjectionId.ReactionPrefix, database.Book ?? "").ConfigureAwait(false);
        }
        catch (Exception error) when (!ReferenceEquals(database.Meaning(error), error))
        {
            throw database.Meaning(error);
        }
    }

    public async ValueTask<JournalOffset> StartAsync(PartitionId partition, Epoch epoch, JournalOffset first,
        CancellationToken cancellationToken = default)
    {
        database.Pool.Watch.NoteClaim(); // the insert can be blocked too
        return await database.InTransactionAsync(
            isDurable: true,
            async connection =>
            {
                await connection.ExecuteAsync(_first, cancellationToken, name, partition.Value, first.Value).ConfigureAwait(false);
                return await _checkpoints.ClaimAsync(connection, partition, epoch, cancellationToken).ConfigureAwait(false);
            },
            cancellationToken, name).ConfigureAwait(false)
            ?? throw await StaleAsync(partition, epoch, cancellationToken).ConfigureAwait(false);
    }

    public ValueTask DisownAsync(PartitionId partition, Epoch epoch, JournalOffset head, CancellationToken cancellationToken = default) =>
        _checkpoints.DisownAsync(partition, epoch, head, cancellationToken);

    public async ValueTask AdvanceAsync(PartitionId partition, Epoch epoch, JournalOffset from, JournalOffset next,
        CancellationToken cancellationToken = default)
    {
        if (await moves.TryAsync(new CheckpointMove(name, partition, epoch, from, next), cancellationToken).ConfigureAwait(false))
            return;
        try // alone, it waits for the lock or finds out what differs
        {
            var advance = _checkpoints.Advance(new ProjectionBatch(partition, epoch, from, next, []), from);
            await database.InTransactionAsync(database.Options.SynchronousCommit,
                connection => connection.ExecuteAsync(advance, cancellationToken), cancellationToken, name).ConfigureAwait(false);
        }
        catch (DaybookException error) when (error.InnerException is PostgresException { SqlState: PostgresErrors.Overtaken })
        {
            throw await StaleAsync(partition, epoch, cancellationToken).ConfigureAwait(false);
        }
    }

    public async ValueTask SkipAsync(RecordedEvent skipped, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(skipped);
        await database.InTransactionAsync(isDurable: true,
            connection => connection.ExecuteAsync(_skips.Add(skipped), cancellationToken), cancellationToken).ConfigureAwait(false);
    }

    public ValueTask<int> SkippedAsync(PartitionId partition, CancellationToken cancellationToken = default) =>
        database.InTransactionAsync(isDurable: false,
            connection => _skips.CountAsync(connection, partition, cancellationToken), cancellationToken);

    public ValueTask FlushAsync(CancellationToken cancellationToken = default) => database.FlushAsync(cancellationToken);

    private async ValueTask<DaybookException> StaleAsync(PartitionId partition, Epoch epoch, CancellationToken cancellationToken)
    {
        var claimed = await database.InTransactionAsync(isDurable: false,
            connection => _checkpoints.ClaimedAsync(connection, partition, cancellationToken), cancellationToken).ConfigureAwait(false);
        var id = new ProjectionId(name, 1);
        // This owner's claim or an older one means that the server went back in time; no other owner has overtaken.
        return claimed > epoch ? ProjectionErrors.Stale(id, partition, epoch, claimed)
            : PostgresErrors.ClaimLost(id, partition, epoch, claimed, database);
    }
}

using Daybook.Postgres.Schema;
using Daybook.Scheduling;

namespace Daybook.Postgres.Reactions;

/// <summary>Moves the checkpoints of all reactions that wait at the same time with one statement.</summary>
internal sealed class CheckpointMoves
{
    private const int MostMoves = 4096;
    private const int MostStatements = 2;

    private readonly PostgresDatabase _database;
    private readonly CallBatcher<CheckpointMove, bool> _batcher;
    private readonly string _move;

    public CheckpointMoves(PostgresDatabase database)
    {
        _database = database;
        _batcher = new(database.Options.Scheduler, MostMoves, MostStatements, RunAsync);
        // A row that another transaction has locked must not hold up the others.
        _move = $"""
            with free as (
                select c.projection, c.partition, m.next, m.number
                from unnest($1, $2, $3, $4, $5) with ordinality as m (projection, partition, epoch, since, next, number)
                join {database.Schema}.checkpoints c on c.projection = m.projection and c.version = 1 and c.build = 1
                    and c.partition = m.partition and c.epoch = m.epoch and c.next_offset = m.since
                for no key update of c skip locked)
            update {database.Schema}.checkpoints c set next_offset = f.next from free f
            where c.projection = f.projection and c.version = 1 and c.build = 1 and c.partition = f.partition
            returning f.number
            """;
    }

    /// <returns>False if nothing was moved, because the row is locked, or has another epoch or checkpoint.</returns>
    public Task<bool> TryAsync(CheckpointMove move, CancellationToken cancellationToken) => _batcher.CallAsync(move, cancellationToken);

    private async Task RunAsync(List<BatchedCall<CheckpointMove, bool>> calls, CancellationToken cancellationToken)
    {
        var moves = calls.Select(call => call.Request).ToArray();
        var moved = await _database.InTransactionAsync(
            _database.Options.SynchronousCommit,
            connection => connection.QueryAsync(_move, row => row.GetInt64(0), cancellationToken,
                Array.ConvertAll(moves, move => move.Reaction), Array.ConvertAll(moves, move => move.Partition.Value),
                Array.ConvertAll(moves, move => move.Epoch.Value), Array.ConvertAll(moves, move => move.From.Value),
                Array.ConvertAll(moves, move => move.Next.Value)),
            cancellationToken).ConfigureAwait(false);
        moved.ForEach(number => calls[(int)number - 1].TrySetResult(true));
        calls.ForEach(call => call.TrySetResult(false));
    }
}

/// <summary>The arguments of <see cref="Daybook.Reactions.ICheckpoints.AdvanceAsync"/>.</summary>
internal readonly record struct CheckpointMove(string Reaction, PartitionId Partition, Epoch Epoch, JournalOffset From, JournalOffset Next);

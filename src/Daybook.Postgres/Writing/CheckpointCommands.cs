using Daybook.Postgres.Schema;
using Daybook.Projections;
using Npgsql;

namespace Daybook.Postgres.Writing;

/// <summary>The statements on checkpoints of one build of a projection. Those that write check the epoch themselves (invariant
/// F2).</summary>
internal sealed class CheckpointCommands(BuildKey build, PostgresDatabase database)
{
    private const string Row = "projection = $1 and version = $2 and partition = $3 and build = $4";

    private readonly string _read = $"select next_offset, epoch from {database.Schema}.checkpoints where {Row}";
    private readonly string _advance = $"select {database.Schema}.advance($1, $2, $3, $5, $6, $7, $4)";
    private readonly string _claim = $"select {database.Schema}.claim($1, $2, $3, $5, $4, $6)";
    private readonly string _disown = $"update {database.Schema}.checkpoints set book = $6 where {Row} and epoch = $5";

    private readonly string _claimOthers =
        $"""
        insert into {database.Schema}.checkpoints as c (projection, version, build, partition, next_offset, epoch, book)
        select $1, $2, $3, number, 0, $5, nullif($6, '') from generate_series(1, $4 - 1) as number
        on conflict (projection, version, build, partition) do update set epoch = excluded.epoch, book = coalesce(c.book, excluded.book)
            where c.epoch <= excluded.epoch
        returning c.partition, c.next_offset
        """;

    /// <summary>Locks the rows in the order of a claim, so that the two cannot deadlock.</summary>
    private readonly string _caughtUp =
        $"""
        update {database.Schema}.checkpoints set caught_up = true
        where projection = $1 and version = $2 and build = $3 and partition in (
            select partition from {database.Schema}.checkpoints
            where projection = $1 and version = $2 and build = $3 and partition = any($4) and epoch = $5
            order by partition for no key update)
        returning partition
        """;

    internal NpgsqlBatchCommand Read(PartitionId partition) => At(_read, partition);

    /// <summary>Raises the epoch; returns the checkpoint, or null when a later owner has claimed the partition.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.OtherBook"/>.</exception>
    internal async Task<JournalOffset?> ClaimAsync(NpgsqlConnection connection, PartitionId partition, Epoch epoch,
        CancellationToken cancellationToken)
    {
        database.Pool.Watch.NoteClaim();
        if (build.Number == 1 && database.Entry is { } entry) // a later build was ordered by an operator
            await entry.CheckAsync(connection, cancellationToken).ConfigureAwait(false);
        var claim = At(_claim, partition, epoch.Value);
        claim.Parameters.Add(new NpgsqlParameter<string?> { TypedValue = database.Book, NpgsqlDbType = NpgsqlTypes.NpgsqlDbType.Text });
        await using var batch = new NpgsqlBatch(connection) { BatchCommands = { claim } };
        try
        {
            return await batch.ExecuteScalarAsync(cancellationToken).ConfigureAwait(false) is long next ? new JournalOffset(next) : null;
        }
        catch (PostgresException refused) when (refused.SqlState == PostgresErrors.OfOtherBook)
        {
            throw PostgresErrors.OtherBook(database, build.Projection, refused.MessageText);
        }
    }

    /// <summary>Claims all partitions but the first. Claim that one before, in the same transaction: it checks the book.</summary>
    /// <returns>The checkpoints by partition, without those that a later owner has claimed.</returns>
    internal async Task<Dictionary<int, JournalOffset>> ClaimOthersAsync(
        NpgsqlConnection connection, int partitions, Epoch epoch, CancellationToken cancellationToken) =>
        new(await connection.QueryAsync(
            _claimOthers, row => KeyValuePair.Create(row.GetInt32(0), new JournalOffset(row.GetInt64(1))), cancellationToken,
            build.Projection.Name, build.Projection.Version, build.Number, partitions, epoch.Value, database.Book ?? "")
            .ConfigureAwait(false));

    /// <summary>Advances the checkpoint; fails with <see cref="PostgresErrors.Overtaken"/> when the epoch or the checkpoint
    /// differs.</summary>
    internal NpgsqlBatchCommand Advance(ProjectionBatch batch, JournalOffset from) =>
        At(_advance, batch.Partition, batch.Epoch.Value, from.Value, batch.Next.Value);

    /// <summary>The same for many checkpoints, each from the start of its batch. They are locked in any order, so the caller needs
    /// a short lock timeout.</summary>
    internal static NpgsqlBatchCommand AdvanceAll(SchemaName schema, IEnumerable<(BuildKey Build, ProjectionBatch Batch)> batches)
    {
        var moves = batches.ToArray();
        return new(
            $"""
            with advanced as (
                update {schema}.checkpoints c set next_offset = m.next
                from unnest($1, $2, $3, $4, $5, $6, $7) as m (name, version, part, epoch, first, next, build)
                where (c.projection, c.version, c.build, c.partition) = (m.name, m.version, m.build, m.part)
                    and c.epoch = m.epoch and c.next_offset = m.first
                returning 1)
            select 1 / (count(*) = cardinality($1))::integer from advanced
            """)
        {
            Parameters =
            {
                moves.Column(each => each.Build.Projection.Name),
                moves.Column(each => each.Build.Projection.Version),
                moves.Column(each => each.Batch.Partition.Value),
                moves.Column(each => each.Batch.Epoch.Value),
                moves.Column(each => each.Batch.First.Value),
                moves.Column(each => each.Batch.Next.Value),
                moves.Column(each => each.Build.Number),
            },
        };
    }

    /// <summary>Lets every later claim find another book's checkpoint.</summary>
    internal async ValueTask DisownAsync(PartitionId partition, Epoch epoch, JournalOffset head, CancellationToken cancellationToken)
    {
        var disown = At(_disown, partition, epoch.Value);
        disown.Parameters.Add(new NpgsqlParameter<string> { TypedValue = ProjectionErrors.LostFrom(database.Book, head) });
        await database.InTransactionAsync(
            isDurable: true, connection => connection.ExecuteAsync(disown, cancellationToken), cancellationToken, build.Projection.Name)
            .ConfigureAwait(false);
    }

    /// <returns>The partitions that still have the epoch.</returns>
    internal Task<List<PartitionId>> MarkCaughtUpAsync(
        NpgsqlConnection connection, PartitionId[] partitions, Epoch epoch, CancellationToken cancellationToken) =>
        connection.QueryAsync(
            _caughtUp, row => new PartitionId(row.GetInt32(0)), cancellationToken,
            build.Projection.Name, build.Projection.Version, build.Number, Array.ConvertAll(partitions, each => each.Value), epoch.Value);

    /// <summary>The epoch that has claimed a partition; 0 if none has.</summary>
    internal async Task<Epoch> ClaimedAsync(NpgsqlConnection connection, PartitionId partition,
        CancellationToken cancellationToken)
    {
        await using var batch = new NpgsqlBatch(connection) { BatchCommands = { Read(partition) } };
        await using var reader = await batch.ExecuteReaderAsync(cancellationToken).ConfigureAwait(false);
        return (await RowAsync(reader, cancellationToken).ConfigureAwait(false)).Epoch;
    }

    /// <summary>The row of <see cref="Read"/>; epoch 0 when no owner has claimed the partition.</summary>
    internal static async ValueTask<(JournalOffset Next, Epoch Epoch)> RowAsync(NpgsqlDataReader reader,
        CancellationToken cancellationToken) =>
        await reader.ReadAsync(cancellationToken).ConfigureAwait(false)
            ? (new JournalOffset(reader.GetInt64(0)), new Epoch(reader.GetInt64(1)))
            : default;

    private NpgsqlBatchCommand At(string sql, PartitionId partition, params ReadOnlySpan<long> rest)
    {
        var command = new NpgsqlBatchCommand(sql)
        {
            Parameters =
            {
                new NpgsqlParameter<string> { TypedValue = build.Projection.Name },
                new NpgsqlParameter<int> { TypedValue = build.Projection.Version },
                new NpgsqlParameter<int> { TypedValue = partition.Value },
                new NpgsqlParameter<int> { TypedValue = build.Number },
            },
        };
        foreach (var value in rest)
            command.Parameters.Add(new NpgsqlParameter<long> { TypedValue = value });
        return command;
    }
}

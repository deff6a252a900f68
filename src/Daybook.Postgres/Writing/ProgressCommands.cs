using Daybook.Postgres.Schema;
using Daybook.Projections;
using Npgsql;

namespace Daybook.Postgres.Writing;

/// <summary>
/// The statements with which a refold reads and holds the progress of a build. The first removal creates the table of followed removals. It
/// is not part of a migration, so earlier releases still open the schema.
/// </summary>
internal sealed class ProgressCommands(BuildKey build, SchemaName schema)
{
    private const string Row = "projection = $1 and version = $2 and build = $3";

    private readonly object[] _key = [build.Projection.Name, build.Projection.Version, build.Number];

    internal async Task<ReadModelProgress> ReadAsync(NpgsqlConnection connection, CancellationToken token)
    {
        var checkpoints = await connection.QueryAsync($"select partition, next_offset from {schema}.checkpoints where {Row}",
            row => KeyValuePair.Create(new PartitionId(row.GetInt32(0)), new JournalOffset(row.GetInt64(1))), token, _key)
            .ConfigureAwait(false);
        var position = await new PositionCommands(build, schema).ReadAsync(connection, token).ConfigureAwait(false);
        return new(checkpoints.ToDictionary(), position)
        {
            Skipped = await connection.QueryAsync($"select stream, stream_version from {schema}.skips where {Row}",
                row => (new StreamId(row.GetString(0)), new StreamVersion(row.GetInt64(1))), token, _key).ConfigureAwait(false),
            LastRemoval = await LastRemovalAsync(connection, token).ConfigureAwait(false),
            Origins = await new StoredOrigins(build, schema).ReadAsync(connection, token).ConfigureAwait(false),
        };
    }

    /// <summary>Makes batches wait until the transaction ends. The update makes those that have begun before it start again.</summary>
    internal async Task<ReadModelProgress> HoldAsync(NpgsqlConnection connection, CancellationToken token)
    {
        await connection.ExecuteAsync($"select from {schema}.checkpoints where {Row} order by partition for no key update", token, _key)
            .ConfigureAwait(false);
        await connection.ExecuteAsync($"update {schema}.checkpoints set next_offset = next_offset where {Row}", token, _key)
            .ConfigureAwait(false);
        return await ReadAsync(connection, token).ConfigureAwait(false);
    }

    internal async Task<long> LastRemovalAsync(NpgsqlConnection connection, CancellationToken token) =>
        await HasTableAsync(connection, token).ConfigureAwait(false)
        && await connection.ScalarAsync($"select last_removal from {schema}.followed_removals where {Row}", token, _key)
            .ConfigureAwait(false) is long number
            ? number
            : 0;

    /// <inheritdoc cref="IRefoldWriter.SaveLastRemovalAsync"/>
    internal async Task<int> SaveLastRemovalAsync(NpgsqlConnection connection, long number, bool onlyIfNew, CancellationToken token)
    {
        if (!await HasTableAsync(connection, token).ConfigureAwait(false))
        {
            await connection.LockAsync($"daybook followed removals {schema.Name}", token).ConfigureAwait(false);
            await connection.ExecuteAsync(
                $"""
                create table if not exists {schema}.followed_removals (
                    projection text collate "C" not null, version integer not null, build integer not null, last_removal bigint not null,
                    primary key (projection, version, build),
                    foreign key (projection, version, build) references {schema}.builds on delete cascade
                )
                """,
                token).ConfigureAwait(false);
        }
        return await connection.ExecuteAsync(
            $"""
            insert into {schema}.followed_removals as f
            select $1, $2, $3, $4 where not $5 or not exists (select from {schema}.checkpoints where {Row})
            on conflict (projection, version, build) do update set last_removal = greatest(f.last_removal, excluded.last_removal)
            """,
            token, [.. _key, number, onlyIfNew]).ConfigureAwait(false);
    }

    private async Task<bool> HasTableAsync(NpgsqlConnection connection, CancellationToken token) =>
        await connection.ScalarAsync("select to_regclass($1)::text", token, $"{schema}.followed_removals").ConfigureAwait(false) is string;
}

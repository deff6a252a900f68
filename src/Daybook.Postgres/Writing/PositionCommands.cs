using Daybook.Postgres.Schema;
using Daybook.Projections;
using Npgsql;

namespace Daybook.Postgres.Writing;

/// <summary>
/// The statements on the position of an ordered build. The first such build creates the table. It is not part of a
/// migration, so earlier releases still open the schema; the foreign key deletes a row when any release drops its build.
/// </summary>
internal sealed class PositionCommands(BuildKey build, SchemaName schema)
{
    private const string Row = "projection = $1 and version = $2 and build = $3";

    private readonly string _read = $"select position from {schema}.positions where {Row}";
    private readonly string _write = $"update {schema}.positions set position = $4 where {Row}";

    /// <summary>Gives a new build its first position. The build must be recorded.</summary>
    internal async Task EnsureAsync(NpgsqlConnection connection, string start, CancellationToken cancellationToken)
    {
        if (!await HasTableAsync(connection, cancellationToken).ConfigureAwait(false))
        {
            await connection.LockAsync($"daybook positions {schema.Name}", cancellationToken).ConfigureAwait(false);
            await connection.ExecuteAsync(
                $"""
                create table if not exists {schema}.positions (
                    projection text collate "C" not null, version integer not null, build integer not null, position text not null,
                    primary key (projection, version, build),
                    foreign key (projection, version, build) references {schema}.builds on delete cascade
                ) with (fillfactor = 50)
                """,
                cancellationToken).ConfigureAwait(false);
        }
        await connection.ExecuteAsync(Of($"insert into {schema}.positions values ($1, $2, $3, $4) on conflict do nothing", start),
            cancellationToken).ConfigureAwait(false);
    }

    internal async Task<string> ReadAsync(NpgsqlConnection connection, CancellationToken cancellationToken) =>
        await FindAsync(connection, cancellationToken).ConfigureAwait(false) ?? "";

    /// <returns>Null if the build has no position.</returns>
    internal async Task<string?> FindAsync(NpgsqlConnection connection, CancellationToken cancellationToken)
    {
        if (!await HasTableAsync(connection, cancellationToken).ConfigureAwait(false))
            return null;
        await using var batch = new NpgsqlBatch(connection) { BatchCommands = { Read() } };
        return await batch.ExecuteScalarAsync(cancellationToken).ConfigureAwait(false) as string;
    }

    /// <inheritdoc cref="IAtomicWriter.ReadCurrentPositionAsync"/>
    internal async Task<string?> ReadCurrentAsync(NpgsqlConnection connection, CancellationToken cancellationToken)
    {
        var current = await connection.ScalarAsync(
            $"""
            select p.build from {schema}.projections p
            join {schema}.checkpoints c on (c.projection, c.version, c.build) = (p.name, p.version, p.build)
            where p.name = $1 and p.version = $2 and c.partition > 0 limit 1
            """,
            cancellationToken, build.Projection.Name, build.Projection.Version).ConfigureAwait(false);
        if (current is not int number)
            return null;
        var found = await new PositionCommands(new(build.Projection, number), schema).FindAsync(connection, cancellationToken)
            .ConfigureAwait(false);
        return found is "" ? null : found ?? "";
    }

    internal NpgsqlBatchCommand Read() => Of(_read);

    internal NpgsqlBatchCommand Write(string position) => Of(_write, position);

    /// <summary>The same for many builds, without a read: it fails unless each batch continues from its stored position.</summary>
    internal static NpgsqlBatchCommand MoveAll(SchemaName schema, (BuildKey Build, AtomicBatch Batch)[] moves) => new(
        $"""
        with moved as (
            update {schema}.positions p set position = m.next
            from unnest($1, $2, $3, $4, $5) as m (name, version, build, first, next)
            where (p.projection, p.version, p.build) = (m.name, m.version, m.build) and p.position = m.first
            returning 1)
        select 1 / (count(*) = cardinality($1))::integer from moved
        """)
    {
        Parameters =
        {
            moves.Column(each => each.Build.Projection.Name),
            moves.Column(each => each.Build.Projection.Version),
            moves.Column(each => each.Build.Number),
            moves.Column(each => each.Batch.From),
            moves.Column(each => each.Batch.Position),
        },
    };

    /// <summary>Finds out whether the build has begun, and with which position. A new one is locked until the caller has decided.</summary>
    internal async Task<(bool IsNew, string? Position)> LockAsync(NpgsqlConnection connection, CancellationToken cancellationToken)
    {
        await connection.LockAsync($"daybook order {schema.Name}.{build}", cancellationToken).ConfigureAwait(false);
        if (await FindAsync(connection, cancellationToken).ConfigureAwait(false) is { } position)
            return (false, position);
        // The checkpoints of a shadow exist before its first claim.
        var claims = Of($"select 1 from {schema}.checkpoints where {Row} and (stop_at is null or epoch > 0) limit 1");
        await using var batch = new NpgsqlBatch(connection) { BatchCommands = { claims } };
        return (await batch.ExecuteScalarAsync(cancellationToken).ConfigureAwait(false) is null, null);
    }

    /// <summary>Whether 0.6.0 would run any build of the version without a mark, because it has stored the version with <c>Atomic</c>.
    /// </summary>
    internal async Task<bool> IsUnmarkedAsync(NpgsqlConnection connection, CancellationToken cancellationToken) =>
        await connection.ScalarAsync(
            $"select starts_with(shape, $3) from {schema}.projections where name = $1 and version = $2", cancellationToken,
            build.Projection.Name, build.Projection.Version, ProjectionShape.AtomicPrefix).ConfigureAwait(false) is true;

    /// <summary>Unlike <c>to_regclass</c>, this sees a table that was created while the transaction waited for a lock.</summary>
    internal async Task<bool> HasTableAsync(NpgsqlConnection connection, CancellationToken cancellationToken) =>
        await connection.ScalarAsync(
            "select 1 from pg_tables where schemaname = $1::name and tablename = 'positions'", cancellationToken, schema.Name)
            .ConfigureAwait(false) is not null;

    private NpgsqlBatchCommand Of(string sql, string? position = null)
    {
        var command = new NpgsqlBatchCommand(sql)
        {
            Parameters =
            {
                new NpgsqlParameter<string> { TypedValue = build.Projection.Name },
                new NpgsqlParameter<int> { TypedValue = build.Projection.Version },
                new NpgsqlParameter<int> { TypedValue = build.Number },
            },
        };
        if (position is not null)
            command.Parameters.Add(new NpgsqlParameter<string> { TypedValue = position });
        return command;
    }
}

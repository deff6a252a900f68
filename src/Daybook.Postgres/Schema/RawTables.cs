using Daybook.Projections;
using Npgsql;

namespace Daybook.Postgres.Schema;

/// <summary>
/// Records the tables that a raw projection creates, so that their loss is noticed. The first such projection creates the list. It is not
/// part of a migration, so earlier releases still open the schema.
/// </summary>
internal sealed class RawTables(SchemaName schema)
{
    /// <summary>Records the tables of a version that starts in the open transaction. Those that existed already count only beside new ones,
    /// where they keep a rebuild from applying events to them twice.</summary>
    internal async Task RecordAsync(NpgsqlConnection connection, BuildKey build, RawSetup setup, CancellationToken token)
    {
        if (setup.Created.Length == 0)
            return;
        long[] tables = [.. setup.Created, .. setup.Found];
        await EnsureAsync(connection, token).ConfigureAwait(false);
        await connection.ExecuteAsync(
            $"""
            insert into {schema}.raw_tables
            select $1, $2, $3, format('%s.%I', relnamespace::regnamespace, relname), oid from pg_class where oid::bigint = any($4)
            """,
            token, build.Projection.Name, build.Projection.Version, build.Number, tables).ConfigureAwait(false);
    }

    /// <summary>The recorded tables. One that was renamed keeps its id, and one that was restored from a dump keeps its name.</summary>
    internal async Task<List<(string Name, bool Exists)>> ReadAsync(
        NpgsqlConnection connection, ProjectionId id, CancellationToken token) =>
        !await ExistsAsync(connection, token).ConfigureAwait(false) ? [] : await connection.QueryAsync(
            $"""
            select name, to_regclass(name) is not null or exists (select from pg_class where oid = t.id)
            from {schema}.raw_tables t where projection = $1 and version = $2 order by name
            """,
            row => (row.GetString(0), row.GetBoolean(1)), token, id.Name, id.Version).ConfigureAwait(false);

    /// <summary>A table of a version that another projection has recorded too; null if there is none. It must have tables.</summary>
    internal async Task<string?> FindSharedAsync(NpgsqlConnection connection, ProjectionId id, CancellationToken token) =>
        await connection.ScalarAsync(
            $"""
            select t.name from {schema}.raw_tables t join {schema}.raw_tables other on other.id = t.id and other.projection <> t.projection
            where t.projection = $1 and t.version = $2 limit 1
            """,
            token, id.Name, id.Version).ConfigureAwait(false) as string;

    private async Task<bool> ExistsAsync(NpgsqlConnection connection, CancellationToken token) =>
        await connection.ScalarAsync("select to_regclass($1)::text", token, $"{schema}.raw_tables").ConfigureAwait(false) is not null;

    private async Task EnsureAsync(NpgsqlConnection connection, CancellationToken token)
    {
        if (await ExistsAsync(connection, token).ConfigureAwait(false))
            return;
        await connection.LockAsync($"daybook raw tables {schema.Name}", token).ConfigureAwait(false);
        await connection.ExecuteAsync(
            $"""
            create table if not exists {schema}.raw_tables (
                projection text collate "C" not null, version integer not null, build integer not null, name text not null, id oid not null,
                primary key (projection, version, build, name),
                foreign key (projection, version, build) references {schema}.builds on delete cascade
            )
            """,
            token).ConfigureAwait(false);
    }
}

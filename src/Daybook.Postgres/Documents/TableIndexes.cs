using Daybook.Postgres.Schema;
using Npgsql;

namespace Daybook.Postgres.Documents;

/// <summary>Creates and drops the indexes of a table that is in use. It does not block the writers and readers.</summary>
/// <param name="connection">A connection with no open transaction.</param>
/// <param name="schema">The schema.</param>
/// <param name="build">The table's build.</param>
internal sealed class TableIndexes(NpgsqlConnection connection, SchemaName schema, BuildKey build)
{
    private readonly string _table = BuildKey.Qualified(schema, build.Table);

    /// <summary>The names of the indexes that come from declarations, and whether each is valid.</summary>
    internal async Task<Dictionary<string, bool>> ReadAsync(CancellationToken cancellationToken) =>
        (await connection.QueryAsync(
            "select relname::text, indisvalid from pg_index join pg_class c on c.oid = indexrelid " +
            "where indrelid = to_regclass($1) and relname ~ $2",
            row => (row.GetString(0), row.GetBoolean(1)), cancellationToken, _table, PostgresIndex.NamePattern).ConfigureAwait(false))
        .ToDictionary(StringComparer.Ordinal);

    /// <summary>Whether another session builds an index of the table. A second build would wait for it, and end in a deadlock.</summary>
    internal async Task<bool> IsBusyAsync(CancellationToken cancellationToken) => await connection.ScalarAsync(
        """
        select exists (select from pg_locks l join pg_stat_progress_create_index p using (pid)
            where l.relation = to_regclass($1) and p.datname = current_database())
        """,
        cancellationToken, _table).ConfigureAwait(false) is true;

    internal async Task CreateAsync(PostgresIndex index, CancellationToken cancellationToken)
    {
        try
        {
            await RunAsync($"create index concurrently {index.NameIn(build)} on {_table} {index.Definition}", cancellationToken)
                .ConfigureAwait(false);
        }
        catch (PostgresException error) when (PostgresErrors.IsBadValue(error))
        {
            await DropAsync(index.NameIn(build), cancellationToken).ConfigureAwait(false); // though invalid, it could reject writes
            throw;
        }
    }

    internal Task DropAsync(string name, CancellationToken cancellationToken) =>
        RunAsync($"drop index concurrently if exists {schema}.{name}", cancellationToken);

    /// <summary>The server has statistics of a new index's expressions only after this.</summary>
    internal Task AnalyzeAsync(CancellationToken cancellationToken) => RunAsync($"analyze {_table}", cancellationToken);

    private Task RunAsync(string sql, CancellationToken cancellationToken) => connection.MaintainAsync(sql, cancellationToken);
}

using Daybook.Postgres.Schema;
using Npgsql;

namespace Daybook.Postgres.Writing;

/// <summary>Finds the views of users that would keep a new version from being shown, while the old one stops changing.</summary>
internal static class DependentViews
{
    private const string Dependents =
        """
        select distinct w.ev_class::regclass::text from pg_depend d join pg_rewrite w on w.oid = d.objid
        where d.classid = 'pg_rewrite'::regclass and d.refobjid = to_regclass($1) and w.ev_class <> d.refobjid
            and w.ev_class::regclass::text !~ '_v\d+_live"?$'
        order by 1
        """;

    private const string Columns =
        "select concat_ws(' ', attname, atttypid, atttypmod, attcollation) from pg_attribute " +
        "where attrelid = to_regclass($1) and attnum > 0 and not attisdropped order by attnum";

    /// <summary>A view is replaced in place only if its columns stay. The new table is created to compare them, and rolled back.</summary>
    /// <param name="connection">A connection with an open transaction.</param>
    /// <param name="schema">The schema.</param>
    /// <param name="target">A version that is not stored yet.</param>
    /// <param name="token">Cancels the operation.</param>
    /// <returns>Null if nothing is in the way.</returns>
    internal static async Task<DaybookException?> FindObstacleAsync(
        NpgsqlConnection connection, SchemaName schema, IProjectionTarget target, CancellationToken token)
    {
        var shown = BuildKey.Qualified(schema, target.Build.ShownView);
        if (target.Table is not { } table || await ReadAsync(Dependents, shown).ConfigureAwait(false) is not [_, ..] views)
            return null;
        await connection.ExecuteAsync("savepoint comparing", token).ConfigureAwait(false);
        await target.CreateAsync(connection, token).ConfigureAwait(false);
        var columns = await ReadAsync(Columns, table).ConfigureAwait(false);
        await connection.ExecuteAsync("rollback to savepoint comparing", token).ConfigureAwait(false);
        var before = await ReadAsync(Columns, shown).ConfigureAwait(false);
        return columns.Take(before.Count).SequenceEqual(before) ? null : new DaybookException(ErrorCode.InvalidArgument,
            $"Projection {target.Build.Projection} has other columns than the view {shown}, which cannot be replaced while these views " +
            $"depend on it: {string.Join(", ", views)}. Drop them before the deploy, and create them again after it.");

        Task<List<string>> ReadAsync(string sql, string relation) => connection.QueryAsync(sql, row => row.GetString(0), token, relation);
    }
}

using Daybook.Postgres.Schema;
using Npgsql;

namespace Daybook.Postgres.Tables;

/// <summary>
/// Removes the rows that are known to be a deleted tenant's: those that <see cref="RowOwners"/> has recorded, and those whose key is one of
/// its stored names.
/// </summary>
/// <param name="schema">The schema of the book.</param>
/// <param name="tenant">The tenant's name.</param>
internal sealed class TenantDeletes(SchemaName schema, string tenant)
{
    private const string PrimaryKeys = """
        select c.oid::regclass::text, quote_ident(a.attname), a.atttypid in ('text'::regtype, 'varchar'::regtype)
        from pg_index i join pg_class c on c.oid = i.indrelid join pg_attribute a on a.attrelid = c.oid and a.attnum = any(i.indkey)
        where i.indisprimary and not c.relispartition and
        """;

    private string Prefix => $"{StreamId.TenantMark}{tenant}/";

    /// <summary>The statements for one build of a table projection.</summary>
    internal IEnumerable<NpgsqlBatchCommand> Of(BuildKey build, IReadOnlyList<(string Name, bool IsText)> keys, bool hasOwners)
    {
        var names = string.Join(", ", keys.Select(key => key.Name));
        var (table, owners) = (BuildKey.Qualified(schema, build.Table), BuildKey.Qualified(schema, build.OwnersTable));
        if (hasOwners)
            yield return Command($"with gone as (delete from {owners} where {RowOwners.Tenant} = $1 returning {names}) " +
                $"delete from {table} where ({names}) in (select {names} from gone)", tenant);
        foreach (var each in keys.Any(key => key.IsText) ? hasOwners ? [table, owners] : new[] { table } : [])
            yield return Command(ByStoredName(each, keys), Prefix);
        if (build.IsShadow)
            yield return Command($"delete from {BuildKey.Qualified(schema, build.EventsTable)} where strpos({ShadowEvents.Column}, $1) > 0",
                $"/{Prefix}");
    }

    /// <summary>The same for a build whose code this process may not have.</summary>
    internal async Task SweepTableAsync(NpgsqlConnection connection, BuildKey build, CancellationToken cancellationToken)
    {
        var hasOwners = await connection.ScalarAsync(
            "select to_regclass($1) is not null", cancellationToken, BuildKey.Qualified(schema, build.OwnersTable)).ConfigureAwait(false);
        var tables = await KeysAsync(connection, "c.oid = to_regclass($1)", BuildKey.Qualified(schema, build.Table), cancellationToken)
            .ConfigureAwait(false);
        foreach (var delete in tables.SelectMany(keys => Of(build, [.. keys], hasOwners is true)))
            await connection.ExecuteAsync(delete, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>For a build with its own schema. One statement covers all tables, so that their rows may refer to each other.</summary>
    internal async Task SweepSchemaAsync(NpgsqlConnection connection, BuildKey build, CancellationToken cancellationToken)
    {
        var tables = await KeysAsync(connection, "c.relnamespace = to_regnamespace($1)", build.SchemasIn(schema).Build, cancellationToken)
            .ConfigureAwait(false);
        string[] deletes = [.. tables.Where(keys => keys.Any(key => key.IsText))
            .Select((keys, i) => $"d{i} as ({ByStoredName(keys.Key, keys)})")];
        if (deletes.Length == 0)
            return;
        await connection.ExecuteAsync("savepoint tenant", cancellationToken).ConfigureAwait(false);
        try
        {
            await connection.ExecuteAsync($"with {string.Join(", ", deletes)} select", cancellationToken, Prefix).ConfigureAwait(false);
        }
        catch (PostgresException e) when (e.SqlState is PostgresErrorCodes.ForeignKeyViolation or PostgresErrorCodes.RestrictViolation)
        {
            // Rows of an unknown tenant refer to them, so only the projection's code can remove them.
            await connection.ExecuteAsync("rollback to savepoint tenant", cancellationToken).ConfigureAwait(false);
        }
    }

    private static async Task<ILookup<string, (string Name, bool IsText)>> KeysAsync(
        NpgsqlConnection connection, string condition, string name, CancellationToken cancellationToken) =>
        (await connection.QueryAsync($"{PrimaryKeys} {condition}",
            row => (Table: row.GetString(0), Key: (row.GetString(1), row.GetBoolean(2))), cancellationToken, name).ConfigureAwait(false))
        .ToLookup(each => each.Table, each => each.Key);

    /// <summary>The prefix begins the key of a document, and follows the category in the name of a stream.</summary>
    private static string ByStoredName(string table, IEnumerable<(string Name, bool IsText)> keys) =>
        $"delete from {table} where " + string.Join(" or ", keys.Where(key => key.IsText).Select(key =>
            $"strpos({key.Name}, $1) in (1, strpos({key.Name}, '/') + 1)"));

    private static NpgsqlBatchCommand Command(string sql, string value) =>
        new(sql) { Parameters = { new NpgsqlParameter<string> { TypedValue = value } } };
}

using Daybook.Postgres.Builds;
using Daybook.Postgres.Schema;
using Daybook.Postgres.Tables;
using Npgsql;

namespace Daybook.Postgres.Documents;

/// <summary>Removes the rows of a deleted tenant. Its keys begin with a prefix that ends with a slash.</summary>
internal static class TenantRows
{
    /// <summary>The statements for one build of a document projection.</summary>
    internal static IEnumerable<NpgsqlBatchCommand> Deletes(SchemaName schema, BuildKey build, string prefix) =>
        from table in build.IsShadow ? [build.Table, build.EventsTable] : new[] { build.Table }
        select new NpgsqlBatchCommand($"delete from {BuildKey.Qualified(schema, table)} where key >= $1 and key < $2")
        {
            Parameters = { new NpgsqlParameter { Value = prefix }, new NpgsqlParameter { Value = prefix[..^1] + (char)('/' + 1) } },
        };

    /// <summary>Covers builds that no process runs, and the list of skipped events.</summary>
    internal static async Task<bool> SweepAsync(
        NpgsqlConnection connection, SchemaName schema, string prefix, CancellationToken cancellationToken)
    {
        var builds = await BuildRow.ReadAsync(connection, schema, cancellationToken).ConfigureAwait(false);
        foreach (var delete in builds.Where(row => row.Kind == ProjectionKind.Document).SelectMany(row => Deletes(schema, row.Key, prefix)))
            await connection.ExecuteAsync(delete, cancellationToken).ConfigureAwait(false);
        var rows = new TenantDeletes(schema, prefix[StreamId.TenantMark.Length..^1]);
        foreach (var build in builds.Where(row => row.Kind == ProjectionKind.Table))
            await rows.SweepTableAsync(connection, build.Key, cancellationToken).ConfigureAwait(false);
        foreach (var build in builds.Where(row => row.Kind == ProjectionKind.Schema))
            await rows.SweepSchemaAsync(connection, build.Key, cancellationToken).ConfigureAwait(false);
        await connection.ExecuteAsync(
            $"delete from {schema}.skips where strpos(stream, '/' || $1) = nullif(strpos(stream, '/'), 0)", cancellationToken, prefix)
            .ConfigureAwait(false);
        return true;
    }
}

using Daybook.Postgres.Roles;
using Daybook.Postgres.Schema;
using Npgsql;

namespace Daybook.Postgres.Writing;

/// <summary>
/// The views that readers query. Replacing one takes a lock that waits for current readers, and new readers queue behind that
/// lock, so callers limit the wait.
/// </summary>
internal static class BuildViews
{
    /// <summary>Points the views of the version at the build.</summary>
    internal static async Task ShowInVersionAsync(
        NpgsqlConnection connection, SchemaName schema, BuildKey build, string kind, CancellationToken cancellationToken)
    {
        await ReplaceAsync(connection, BuildKey.Qualified(schema, build.LiveView), BuildKey.Qualified(schema, build.Table),
            cancellationToken).ConfigureAwait(false);
        if (kind != ProjectionKind.Schema)
            return;
        var schemas = build.SchemasIn(schema);
        var tables = await connection.ScalarAsync("select array_agg(quote_ident(tablename)) from pg_tables where schemaname = $1",
            cancellationToken, schemas.Build)
            .ConfigureAwait(false);
        foreach (var table in tables as string[] ?? [])
            await ReplaceOrRemakeAsync(connection, $"{schemas.Shown}.{table}", $"{schemas.Build}.{table}",
                cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Points the view that is independent of the version at the build.</summary>
    internal static Task ShowAsync(NpgsqlConnection connection, SchemaName schema, BuildKey build, CancellationToken cancellationToken) =>
        ReplaceOrRemakeAsync(connection, BuildKey.Qualified(schema, build.ShownView), BuildKey.Qualified(schema, build.Table),
            cancellationToken);

    /// <summary>Lets readers of the build's version see whatever is shown, until the switch to the build.</summary>
    internal static Task BorrowAsync(NpgsqlConnection connection, SchemaName schema, BuildKey build, CancellationToken cancellationToken) =>
        ReplaceAsync(connection, BuildKey.Qualified(schema, build.LiveView), BuildKey.Qualified(schema, build.ShownView),
            cancellationToken);

    private static async Task ReplaceOrRemakeAsync(NpgsqlConnection connection, string view, string table,
        CancellationToken cancellationToken)
    {
        await connection.ExecuteAsync("savepoint showing", cancellationToken).ConfigureAwait(false);
        try
        {
            await ReplaceAsync(connection, view, table, cancellationToken).ConfigureAwait(false);
        }
        catch (PostgresException error) when (error.SqlState == PostgresErrorCodes.InvalidTableDefinition)
        {
            // Another version has other columns. User views that depend on this one prevent the drop; the error names them.
            await connection.ExecuteAsync("rollback to savepoint showing", cancellationToken).ConfigureAwait(false);
            var grants = await ViewGrants.ReadAsync(connection, view, table, cancellationToken).ConfigureAwait(false);
            await ReplaceAsync(connection, view, table, cancellationToken, drops: true).ConfigureAwait(false);
            await grants.RestoreAsync(connection, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Repeats the view's options, such as <c>security_invoker</c>, because a replacement resets them.</summary>
    internal static async Task ReplaceAsync(
        NpgsqlConnection connection, string view, string table, CancellationToken cancellationToken, bool drops = false)
    {
        var options = await connection.ScalarAsync(
            "select 'with (' || array_to_string(reloptions, ', ') || ') ' from pg_class where oid = to_regclass($1)", cancellationToken,
            view).ConfigureAwait(false) as string;
        if (drops)
            await connection.ExecuteAsync($"drop view {view}", cancellationToken).ConfigureAwait(false);
        await connection.ExecuteAsync($"create or replace view {view} {options}as select * from {table}", cancellationToken)
            .ConfigureAwait(false);
    }
}

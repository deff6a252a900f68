using Daybook.Postgres.Pooling;
using Daybook.Postgres.Roles;
using Daybook.Postgres.Schema;

namespace Daybook.Postgres.Store;

/// <summary>Makes sure that the store's schema exists in the current format.</summary>
internal static class StoreMigrator
{
    private const string Survey = """
        select current_setting('server_version_num')::integer, pg_is_in_recovery(),
            current_setting('default_transaction_isolation') in ('repeatable read', 'serializable'),
            array(select relname::text from pg_class c join pg_namespace n on n.oid = relnamespace where nspname = $1 and relkind = 'r'),
            current_setting('server_encoding')
        """;

    /// <exception cref="DaybookException">The server is unsuitable, or the schema is newer, foreign, or may not be migrated.</exception>
    internal static async Task PrepareAsync(StoreServer server, CancellationToken cancellationToken)
    {
        await using var runner = new StatementRunner(server);
        var format = await FormatAsync(server, runner, cancellationToken).ConfigureAwait(false);
        if (format > PostgresSchema.Format)
            throw StoreErrors.Newer(server, format);
        if (!server.Options.MustExist)
        {
            await server.Pool.ReportAsync((sql, read) => runner.RunAsync(new Statement<ServerRoom>(sql, read), cancellationToken))
                .ConfigureAwait(false);
        }
        if (server.Encoding.IsLimited && !server.Options.MustExist
            && (format == 0 || await IsUnusedAsync(server, runner, cancellationToken).ConfigureAwait(false)))
            throw server.Encoding.Refusal(server.ToString());
        if (format == PostgresSchema.Format)
            return;
        if (server.Options.MustExist || !server.Options.MigratesSchema)
            throw StoreErrors.NotMigrated(server, format);
        var script = Scripts.AsOne($"{PostgresSchema.Migration(server.Schema)};\n{SharedOwner.HandOver(server.Schema.Name)}");
        var migration = new Statement<int>(script, _ => 0) { Writes = true, IsLong = true };
        await runner.RunAsync(migration, cancellationToken).ConfigureAwait(false);
        server.Logger.Migrated(server.Schema.Name, server.ToString(), PostgresSchema.Format);
    }

    /// <summary>Whether a script has created the schema, and nothing was stored in it yet.</summary>
    private static async Task<bool> IsUnusedAsync(StoreServer server, StatementRunner runner, CancellationToken cancellationToken)
    {
        var unused = new Statement<bool>(
            $"select next = 0 and not exists (select from {server.Schema}.records) from {server.Schema}.ledger_ids",
            row => row.GetBoolean(0));
        return await runner.RunAsync(unused, cancellationToken).ConfigureAwait(false) is [true];
    }

    /// <returns>0 if the schema is missing or empty.</returns>
    private static async Task<int> FormatAsync(StoreServer server, StatementRunner runner, CancellationToken cancellationToken)
    {
        var survey = new Statement<(int, bool, bool, string[], string)>(Survey,
            row => (row.GetInt32(0), row.GetBoolean(1), row.GetBoolean(2), row.GetFieldValue<string[]>(3), row.GetString(4)),
            server.Schema.Name);
        var (version, isReplica, isStrict, tables, encoding) =
            (await runner.RunAsync(survey, cancellationToken).ConfigureAwait(false))[0];
        if (version < 130_000)
            throw StoreErrors.OldServer(server, version);
        if (isReplica)
            throw StoreErrors.ReadOnly(server);
        (server.NeedsIsolationLevel, server.Encoding) = (isStrict, new DatabaseEncoding(encoding));
        if (!tables.Contains("store_format"))
            return tables.Length == 0 ? 0 : throw StoreErrors.ForeignSchema(server);
        var format = new Statement<int>($"select coalesce(max(number), 0) from {server.Schema}.store_format", row => row.GetInt32(0));
        return (await runner.RunAsync(format, cancellationToken).ConfigureAwait(false))[0];
    }
}

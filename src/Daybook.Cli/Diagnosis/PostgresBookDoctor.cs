using Daybook.Cli.Books;
using Daybook.Postgres;
using Daybook.Postgres.Schema;
using Daybook.Postgres.Store;
using Npgsql;

namespace Daybook.Cli.Diagnosis;

/// <summary>Checks what a book in PostgreSQL needs. It creates no schema, and does not disturb a book that is running.</summary>
internal static class PostgresBookDoctor
{
    private const int OldestVersion = 130_000;

    private const string Survey = """
        select current_setting('server_version_num')::integer, current_setting('transaction_read_only')::boolean,
            current_setting('fsync')::boolean, current_setting('synchronous_standby_names') <> '',
            has_database_privilege(current_database(), 'create'), exists (select from pg_namespace where nspname = $1)
        """;

    public static async Task RunAsync(Checkup checkup, BookAddress.InPostgres book, CancellationToken cancellationToken)
    {
        var (options, facts) = (book.Database.Options, default(Facts));
        var isSound = await checkup.RunAsync("server", async () =>
        {
            facts = await ExamineAsync(options, cancellationToken).ConfigureAwait(false);
            return $"PostgreSQL {facts.Version / 10_000}, a primary with fsync {(facts.Fsyncs ? "on" : "off")}; " + (facts.IsSynchronous
                ? "commits wait for a standby"
                : "synchronous_standby_names is empty, so promoting a standby can lose commands");
        }).ConfigureAwait(false);
        if (!isSound)
            return;
        await checkup.RunAsync("connections", () => CompareAsync(options, cancellationToken)).ConfigureAwait(false);
        if (!facts.HasSchema)
            checkup.Add(new CheckReport("schema", facts.MayCreate, $"there is no book in '{options.Schema}' yet" + (facts.MayCreate
                ? "; the first start creates it"
                : ", and the user may not create schemas. Grant CREATE on the database, or run the SQL from 'daybook schema --role'.")));
        else if (await checkup.RunAsync("schema", () => VerifyAsync(options, cancellationToken)).ConfigureAwait(false)
            && await checkup.RehearseAsync(book, cancellationToken).ConfigureAwait(false))
        {
            await LeakDoctor.RunAsync(checkup, book, cancellationToken).ConfigureAwait(false);
            await DerivedDoctor.RunAsync(checkup, book, cancellationToken).ConfigureAwait(false);
            await LevelDoctor.RunAsync(checkup, book, cancellationToken).ConfigureAwait(false);
        }
    }

    private static async Task<string> CompareAsync(PostgresOptions options, CancellationToken cancellationToken)
    {
        await using var server = await StoreServer.CreateAsync(options, cancellationToken).ConfigureAwait(false);
        await using var connection = await server.ConnectAsync(cancellationToken).ConfigureAwait(false);
        return await PostgresDoctor.CompareAsync(connection, server.Pool.Plan.Ceiling, cancellationToken).ConfigureAwait(false);
    }

    private static async Task<string> VerifyAsync(PostgresOptions options, CancellationToken cancellationToken)
    {
        await using var store = await StoreDatabase.OpenAsync(options with { MustExist = true }, cancellationToken).ConfigureAwait(false);
        await store.VerifyAsync(cancellationToken).ConfigureAwait(false);
        return $"'{options.Schema}' is up to date and writable, and no failover has stopped the book";
    }

    /// <exception cref="DaybookException">The server cannot be reached, or is not safe for a book.</exception>
    private static async Task<Facts> ExamineAsync(PostgresOptions options, CancellationToken cancellationToken)
    {
        await using var server = await StoreServer.CreateAsync(options, cancellationToken).ConfigureAwait(false);
        await using var connection = await server.ConnectAsync(cancellationToken).ConfigureAwait(false);
        var facts = (await connection.QueryAsync(Survey, Facts.Read, cancellationToken, server.Schema.Name).ConfigureAwait(false))[0];
        return facts switch
        {
            { Version: < OldestVersion } => throw StoreErrors.OldServer(server, facts.Version),
            { IsReadOnly: true } => throw StoreErrors.ReadOnly(server),
            { Fsyncs: false } when options.RequiresFsync => throw StoreErrors.NoFsync(server),
            _ => facts,
        };
    }

    private readonly record struct Facts(int Version, bool IsReadOnly, bool Fsyncs, bool IsSynchronous, bool MayCreate, bool HasSchema)
    {
        public static Facts Read(NpgsqlDataReader row) =>
            new(row.GetInt32(0), row.GetBoolean(1), row.GetBoolean(2), row.GetBoolean(3), row.GetBoolean(4), row.GetBoolean(5));
    }
}

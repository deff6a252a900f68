using Daybook.Projections;
using Microsoft.Data.Sqlite;
using SQLitePCL;

namespace Daybook.Embedded.Sqlite;

/// <summary>Refills the tables that a relational projection has created. All other writes to the file wait meanwhile.</summary>
internal sealed class SqliteRefill(SqliteDatabase database, SqliteRelationalWriter writer, IRelationalProjection code) : Refill
{
    internal override async ValueTask<string?> FindObstacleAsync(CancellationToken cancellationToken)
    {
        var (tables, shared) = await database.Writes.RunAsync(
            scope => (writer.Tables(scope.Session), SqliteOwnTables.SharedBy(scope.Session, writer.Projection)), cancellationToken)
            .ConfigureAwait(false);
        if (tables.Count == 0 || shared.Count > 0)
            return tables.Count == 0 ? UnknownTables : SharedTable(shared[0]);
        try
        {
            await using var fresh = await CreateElsewhereAsync(cancellationToken).ConfigureAwait(false);
            return null;
        }
        catch (Exception e) when (SqliteErrors.Within(e) is { } refused)
        {
            return $"its tables cannot be created in an empty database ({refused.Message})";
        }
    }

    public override async ValueTask RunAsync(
        Func<ReadModelProgress, Func<ProjectionBatch, ValueTask>, ValueTask> replay, CancellationToken cancellationToken)
    {
        await using var fresh = await CreateElsewhereAsync(cancellationToken).ConfigureAwait(false);
        await CopyAsync(
            fresh, session => replay(writer.Progress(session), batch => ApplyAsync(session.Connection, batch, cancellationToken)),
            cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Replaces the rows with those of another database, and does further work in the same transaction.</summary>
    internal async ValueTask CopyAsync(SqliteConnection fresh, Func<SqliteSession, ValueTask> then, CancellationToken cancellationToken)
    {
        await database.Writes.RunAloneAsync(
            async session =>
            {
                var tables = writer.Tables(session);
                var written = await WrittenByAsync(session, async () =>
                {
                    Reset(session, fresh, [.. tables.Where(table => SqliteOwnTables.IsOrdinary(session, table))]);
                    await then(session).ConfigureAwait(false);
                }).ConfigureAwait(false);
                written.ExceptWith(tables);
                return written.Count == 0 ? true : throw OtherTables(written);
            },
            cancellationToken).ConfigureAwait(false);
    }

    private static async Task<HashSet<string>> WrittenByAsync(SqliteSession session, Func<Task> work)
    {
        var written = new HashSet<string>(StringComparer.OrdinalIgnoreCase);
        _ = raw.sqlite3_set_authorizer(session.Handle, Note, null);
        try
        {
            await work().ConfigureAwait(false);
            return written;
        }
        finally
        {
            _ = raw.sqlite3_set_authorizer(session.Handle, (delegate_authorizer?)null, null);
        }

        int Note(object data, int action, utf8z table, utf8z column, utf8z schema, utf8z trigger)
        {
            if (action is raw.SQLITE_INSERT or raw.SQLITE_UPDATE or raw.SQLITE_DELETE && schema.utf8_to_string() == "main"
                && table.utf8_to_string() is var name && !name.StartsWith("sqlite_", StringComparison.Ordinal))
                written.Add(name);
            return raw.SQLITE_OK;
        }
    }

    /// <summary>Deleting rows keeps the indexes and views that others have added, unlike dropping the tables.</summary>
    private static void Reset(SqliteSession session, SqliteConnection fresh, string[] tables)
    {
        session.Execute("PRAGMA defer_foreign_keys = ON");
        foreach (var table in tables)
            session.Execute($"DELETE FROM {SqliteOwnTables.Quoted(table)}");
        foreach (var table in tables)
            CopyRows(fresh, session, table);
    }

    private static void CopyRows(SqliteConnection fresh, SqliteSession session, string table)
    {
        using var columns = new SqliteStatement(fresh.Handle!, "SELECT name FROM pragma_table_info(?1)");
        string[] names = [.. columns.Bind(1, table).Texts().Select(SqliteOwnTables.Quoted)];
        if (names.Length == 0)
            return;
        var quoted = SqliteOwnTables.Quoted(table);
        var list = string.Join(", ", names);
        using var rows = new SqliteStatement(fresh.Handle!, $"SELECT {list} FROM {quoted} NOT INDEXED");
        using var insert = new SqliteStatement(
            session.Handle, $"INSERT INTO {quoted} ({list}) VALUES ({string.Join(", ", names.Select(_ => "?"))})");
        while (rows.Step())
            insert.BindRow(rows).Run();
    }

    internal async ValueTask ApplyAsync(SqliteConnection connection, ProjectionBatch batch, CancellationToken cancellationToken)
    {
        foreach (var part in batch.Parts())
            await code.ApplyAsync(connection, part, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Creates the tables in a temporary database. SQLite keeps that in memory until it outgrows its cache.</summary>
    internal async Task<SqliteConnection> CreateElsewhereAsync(CancellationToken cancellationToken)
    {
        var fresh = new SqliteConnection("Data Source=");
        try
        {
            await fresh.OpenAsync(cancellationToken).ConfigureAwait(false);
            await code.CreateAsync(fresh, cancellationToken).ConfigureAwait(false);
            return fresh;
        }
        catch
        {
            await fresh.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }
}

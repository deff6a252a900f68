using Daybook.Projections;
using SQLitePCL;

namespace Daybook.Embedded.Sqlite;

/// <summary>The tables that relational projections have created, so that their loss is noticed. The list is optional, so earlier releases
/// still open the file.</summary>
internal static class SqliteOwnTables
{
    private const string Row = "projection = ?1 AND version = ?2";

    internal static List<string> Of(SqliteSession session, ProjectionId projection) => !SqliteSchema.Has(session, "daybook_tables") ? []
        : At(session, projection, $"SELECT name FROM daybook_tables WHERE {Row}").Texts();

    /// <summary>The tables of a version that another projection has recorded too.</summary>
    internal static List<string> SharedBy(SqliteSession session, ProjectionId projection) => !SqliteSchema.Has(session, "daybook_tables")
        ? []
        : At(session, projection,
            $"SELECT name FROM daybook_tables WHERE projection <> ?1 AND name IN (SELECT name FROM daybook_tables WHERE {Row})").Texts();

    /// <summary>False for a table that is gone, or in which a virtual table keeps its data.</summary>
    internal static bool IsOrdinary(SqliteSession session, string table) =>
        session["SELECT name FROM pragma_table_list(?1) WHERE type IN ('table', 'virtual')"].Bind(1, table).Texts().Count > 0;

    internal static string Quoted(string name) => $"\"{name.Replace("\"", "\"\"", StringComparison.Ordinal)}\"";

    /// <summary>Runs the code that creates a version's tables, and records them. Those that <c>CREATE TABLE IF NOT EXISTS</c> has skipped
    /// count only beside new ones, where they keep a rebuild from applying events to them twice.</summary>
    internal static async ValueTask RecordAsync(SqliteSession session, ProjectionId projection, Func<ValueTask> create)
    {
        var (before, named) = (All(session), new HashSet<string>(StringComparer.OrdinalIgnoreCase));
        _ = raw.sqlite3_set_authorizer(session.Handle, Note, null);
        try
        {
            await create().ConfigureAwait(false);
        }
        finally
        {
            _ = raw.sqlite3_set_authorizer(session.Handle, (delegate_authorizer?)null, null);
        }
        var after = All(session);
        var created = after.Except(before).ToList();
        Record(session, projection, created.Count == 0 ? [] : [.. created.Union(after.Where(named.Contains))]);

        int Note(object data, int action, utf8z table, utf8z detail, utf8z database, utf8z trigger)
        {
            if (action == raw.SQLITE_CREATE_TABLE)
                named.Add(table.utf8_to_string());
            return raw.SQLITE_OK;
        }
    }

    private static List<string> All(SqliteSession session) =>
        session["SELECT name FROM sqlite_schema WHERE type = 'table' AND name NOT GLOB 'sqlite_*'"].Texts();

    private static void Record(SqliteSession session, ProjectionId projection, string[] tables)
    {
        session.Execute(
            "CREATE TABLE IF NOT EXISTS daybook_tables (projection TEXT NOT NULL, version INTEGER NOT NULL, name TEXT NOT NULL) STRICT");
        At(session, projection, $"DELETE FROM daybook_tables WHERE {Row}").Run();
        foreach (var table in tables)
            At(session, projection, "INSERT INTO daybook_tables VALUES (?1, ?2, ?3)").Bind(3, table).Run();
    }

    private static SqliteStatement At(SqliteSession session, ProjectionId projection, string sql) =>
        session[sql].Bind(1, projection.Name).Bind(2, projection.Version);
}

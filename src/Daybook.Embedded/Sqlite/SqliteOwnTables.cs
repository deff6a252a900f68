using Daybook.Projections;

namespace Daybook.Embedded.Sqlite;

/// <summary>The tables that relational projections have created, so that their loss is noticed. The list is optional, so earlier releases
/// still open the file.</summary>
internal static class SqliteOwnTables
{
    private const string Row = "projection = ?1 AND version = ?2";

    internal static List<string> All(SqliteSession session) =>
        session["SELECT name FROM sqlite_schema WHERE type = 'table' AND name NOT GLOB 'sqlite_*'"].Texts();

    internal static List<string> Of(SqliteSession session, ProjectionId projection) => !SqliteSchema.Has(session, "daybook_tables") ? []
        : At(session, projection, $"SELECT name FROM daybook_tables WHERE {Row}").Texts();

    internal static void Record(SqliteSession session, ProjectionId projection, string[] tables)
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

using Daybook.Projections;

namespace Daybook.Embedded.Sqlite;

/// <summary>The <see cref="KeyOrigins"/> of each version of documents. The table is optional, so earlier releases still open the file.
/// </summary>
internal static class SqliteOrigins
{
    private const string Table = "daybook_origins";
    private const string Row = "projection = ?1 AND version = ?2";

    internal static KeyOrigins Read(SqliteSession session, ProjectionId projection) => SqliteSchema.Has(session, Table)
        ? new(At(session, projection, $"SELECT entry FROM {Table} WHERE {Row}").Texts())
        : KeyOrigins.None;

    internal static void Add(SqliteSession session, ProjectionId projection, IReadOnlyCollection<string> entries)
    {
        if (entries.Count == 0)
            return;
        session.Execute($"CREATE TABLE IF NOT EXISTS {Table} (projection TEXT NOT NULL, version INTEGER NOT NULL, entry TEXT NOT NULL, " +
            "PRIMARY KEY (projection, version, entry)) STRICT, WITHOUT ROWID");
        foreach (var entry in entries)
            At(session, projection, $"INSERT OR IGNORE INTO {Table} VALUES (?1, ?2, ?3)").Bind(3, entry).Run();
    }

    internal static void Remove(SqliteSession session, ProjectionId projection)
    {
        if (SqliteSchema.Has(session, Table))
            At(session, projection, $"DELETE FROM {Table} WHERE {Row}").Run();
    }

    private static SqliteStatement At(SqliteSession session, ProjectionId projection, string sql) =>
        session[sql].Bind(1, projection.Name).Bind(2, projection.Version);
}

namespace Daybook.Embedded.Sqlite;

/// <summary>
/// The table <c>daybook_indexes</c>: each index, and the key up to which it has been filled, or null once it is full. The table is
/// optional, so earlier releases still open the file. An index without triggers is retired: that also happens when its documents' table
/// is dropped.
/// </summary>
internal static class SqliteIndexCatalog
{
    /// <summary>The indexes of a table that are not retired.</summary>
    internal static List<string> Live(SqliteSession session, string documents) => session[
        "SELECT substr(name, 1, length(name) - 7) FROM sqlite_schema WHERE type = 'trigger' AND tbl_name = ?1 COLLATE NOCASE " +
        "AND name GLOB 'daybook_index_*_delete'"].Bind(1, documents).Texts();

    internal static void Add(SqliteSession session, SqliteIndex index)
    {
        session.Execute("CREATE TABLE IF NOT EXISTS daybook_indexes (name TEXT NOT NULL PRIMARY KEY, filled_to TEXT) STRICT");
        session["INSERT OR REPLACE INTO daybook_indexes VALUES (?1, '')"].Bind(1, index.Name).Run();
        index.Create(session);
    }

    /// <summary>Returns null if the index is full.</summary>
    internal static string? FilledTo(SqliteSession session, SqliteIndex index) =>
        session["SELECT filled_to FROM daybook_indexes WHERE name = ?1 AND filled_to IS NOT NULL"].Bind(1, index.Name).Texts()
            .FirstOrDefault();

    internal static void Advance(SqliteSession session, SqliteIndex index, string? filledTo) =>
        session["UPDATE daybook_indexes SET filled_to = nullif(?2, '') WHERE name = ?1"].Bind(1, index.Name).Bind(2, filledTo ?? "").Run();

    internal static void Retire(SqliteSession session, string name)
    {
        session.Execute($"DROP TRIGGER IF EXISTS {name}_insert");
        session.Execute($"DROP TRIGGER IF EXISTS {name}_update");
        session.Execute($"DROP TRIGGER IF EXISTS {name}_delete");
    }

    /// <summary>Deletes some entries of each retired index, and drops those that are empty.</summary>
    /// <returns>Whether any is left.</returns>
    internal static bool Sweep(SqliteSession session, int limit)
    {
        var isLeft = false;
        foreach (var name in Retired(session))
        {
            session.Execute($"DELETE FROM {name} WHERE key IN (SELECT key FROM {name} LIMIT {limit})");
            if (session.Scalar($"SELECT EXISTS (SELECT 1 FROM {name})") == 1)
                isLeft = true;
            else
                Drop(session, name);
        }
        return isLeft;
    }

    /// <summary>Drops the indexes of a table at once, with the values that they hold.</summary>
    internal static void DropAll(SqliteSession session, string documents)
    {
        foreach (var name in Live(session, documents))
        {
            Retire(session, name);
            Drop(session, name);
        }
    }

    private static List<string> Retired(SqliteSession session) => session[
        "SELECT name FROM sqlite_schema WHERE type = 'table' AND name GLOB 'daybook_index_*' " +
        "AND name || '_delete' NOT IN (SELECT name FROM sqlite_schema)"].Texts();

    private static void Drop(SqliteSession session, string name)
    {
        session.Execute($"DROP TABLE {name}");
        session["DELETE FROM daybook_indexes WHERE name = ?1"].Bind(1, name).Run();
    }
}

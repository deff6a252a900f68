using Daybook.Projections;

namespace Daybook.Embedded.Sqlite;

/// <summary>The <see cref="CodeEntry"/> list of a file. The table is optional, so earlier releases still open the file.</summary>
internal static class SqliteCodes
{
    internal static List<CodeEntry> Read(SqliteSession session)
    {
        var entries = new List<CodeEntry>();
        if (!SqliteSchema.Has(session, "daybook_codes"))
            return entries;
        using var read = new SqliteStatement(
            session.Handle, "SELECT projection, declared, code, version FROM daybook_codes ORDER BY rowid");
        while (read.Step())
            entries.Add(new(read.Text(0), (int)read.Int64(1), (uint)read.Int64(2), (int)read.Int64(3)));
        return entries;
    }

    /// <inheritdoc cref="ICodedSink.AddCodeAsync"/>
    internal static void Add(SqliteSession session, Func<IReadOnlyList<CodeEntry>, CodeEntry?> next)
    {
        if (next(Read(session)) is not { } entry)
            return;
        session.Execute(
            "CREATE TABLE IF NOT EXISTS daybook_codes (projection TEXT NOT NULL, declared INTEGER NOT NULL, code INTEGER NOT NULL, " +
            "version INTEGER NOT NULL) STRICT");
        Run("DELETE FROM daybook_codes WHERE (projection, declared, code, version) = (?1, ?2, ?3, ?4)");
        Run("INSERT INTO daybook_codes VALUES (?1, ?2, ?3, ?4)");

        void Run(string sql) => session[sql].Bind(1, entry.Name).Bind(2, entry.Declared).Bind(3, entry.Code).Bind(4, entry.Version).Run();
    }
}

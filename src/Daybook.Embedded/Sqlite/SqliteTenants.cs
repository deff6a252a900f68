namespace Daybook.Embedded.Sqlite;

/// <summary>Removes the rows of a deleted tenant. Its keys begin with a prefix that ends with a slash.</summary>
internal static class SqliteTenants
{
    private const string OfTenant = "key >= ?1 AND key < ?2";

    /// <summary>The triggers of the table's indexes remove their entries.</summary>
    internal static void DeleteDocuments(SqliteSession session, string table, string prefix)
    {
        var end = prefix[..^1] + (char)('/' + 1);
        var found = session[$"SELECT count(*), coalesce(sum(checksum), 0) FROM {table} WHERE {OfTenant}"].Bind(1, prefix).Bind(2, end);
        found.Step();
        var (documents, sum) = (found.Int64(0), found.Int64(1));
        found.Reset();
        session[$"DELETE FROM {table} WHERE {OfTenant}"].Bind(1, prefix).Bind(2, end).Run();
        SqliteContents.Add(session, table, -documents, -sum);
    }

    internal static void Sweep(SqliteSession session, string prefix)
    {
        foreach (var table in session["SELECT name FROM daybook_contents WHERE documents > 0"].Texts())
            DeleteDocuments(session, table, prefix);
        session["DELETE FROM daybook_skips WHERE instr(stream, '/' || ?1) = instr(stream, '/') AND instr(stream, '/') > 0"].Bind(1, prefix)
            .Run();
    }
}

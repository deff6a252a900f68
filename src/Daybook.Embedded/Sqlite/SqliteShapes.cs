using System.Text;
using Daybook.Projections;

namespace Daybook.Embedded.Sqlite;

/// <summary>
/// The shapes in which the documents of one version of a projection were written. They are in the file and not in the book, because they
/// stop counting when the file is deleted. The table is optional, so earlier releases still open the file.
/// </summary>
/// <param name="projection">The version.</param>
/// <param name="rows">The rows that describe its document type in the running code.</param>
/// <param name="compare">Describes how the code is incompatible with recorded shapes; null if it is not.</param>
internal sealed class SqliteShapes(ProjectionId projection, string[] rows, Func<IEnumerable<string>, string?> compare)
{
    private readonly string _table = SqliteSchema.TableOf(projection);

    /// <summary>Compares the code with the stored documents. Their table must exist.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: it would misread them.</exception>
    internal void Check(SqliteSession session)
    {
        session.Execute(
            "CREATE TABLE IF NOT EXISTS daybook_shapes (name TEXT NOT NULL, shape TEXT NOT NULL, checksum INTEGER NOT NULL) STRICT");
        var recorded = IsEmpty(session) ? [] : Recorded(session);
        if (rows.All(recorded.Contains))
            return;
        if (compare(recorded) is { } changes)
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"The document type of projection {projection} does not match its stored documents. {changes} Or " +
                "raise the Version of the projection, which rebuilds it.");
    }

    /// <summary>The same, before the code writes documents.</summary>
    internal void Admit(SqliteSession session)
    {
        Check(session);
        if (IsEmpty(session))
            Remove(session, _table);
        foreach (var text in rows.Except(Recorded(session)))
            session["INSERT INTO daybook_shapes VALUES (?1, ?2, ?3)"].Bind(1, _table).Bind(2, text)
                .Bind(3, SqliteChecksum.Of(_table, Encoding.UTF8.GetBytes(text))).Run();
    }

    internal static void Remove(SqliteSession session, string table) =>
        session["DELETE FROM daybook_shapes WHERE name = ?1"].Bind(1, table).Run();

    private bool IsEmpty(SqliteSession session) => session.Scalar($"SELECT EXISTS (SELECT 1 FROM {_table})") == 0;

    /// <summary>A damaged row is left out; the next start records the shape again.</summary>
    private List<string> Recorded(SqliteSession session)
    {
        var texts = new List<string>();
        using var read = new SqliteStatement(session.Handle, "SELECT shape, checksum FROM daybook_shapes WHERE name = ?1 ORDER BY rowid");
        read.Bind(1, _table);
        while (read.Step())
        {
            if (read.Int64(1) == SqliteChecksum.Of(_table, read.Utf8(0)))
                texts.Add(read.Text(0));
        }
        return texts;
    }
}

using System.Text;
using Daybook.Projections;

namespace Daybook.Embedded.Sqlite;

/// <summary>
/// The position of one version of a projection that follows the book's order. The table exists only in a file
/// that has had such a projection, so earlier releases still open the file.
/// </summary>
internal sealed class SqlitePositions(ProjectionId projection, SqliteDatabase database)
{
    private const string Row = "projection = ?1 AND version = ?2";

    internal static bool HasTable(SqliteSession session) =>
        session.Scalar("SELECT count(*) FROM sqlite_schema WHERE name = 'daybook_positions'") > 0;

    internal static long ChecksumOf(string projection, long version, string position) =>
        SqliteChecksum.Of(SqliteSchema.TableOf(projection, version), Encoding.UTF8.GetBytes(position));

    /// <inheritdoc cref="IAtomicWriter.ChooseOrderAsync"/>
    internal string? Choose(SqliteSession session, string? start, bool hasStarted)
    {
        if (start is not null && !hasStarted)
            Create(session, start);
        return Find(session);
    }

    /// <returns>Null if the version has no position.</returns>
    internal string? Find(SqliteSession session) => HasTable(session) ? Read(session) : null;

    private void Create(SqliteSession session, string position)
    {
        session.Execute(
            "CREATE TABLE IF NOT EXISTS daybook_positions (projection TEXT NOT NULL, version INTEGER NOT NULL, position TEXT NOT NULL, " +
            "checksum INTEGER NOT NULL, PRIMARY KEY (projection, version)) STRICT");
        Write(session, position);
    }

    /// <summary>The table must exist.</summary>
    /// <returns>Null if the version has no row.</returns>
    internal string? Read(SqliteSession session)
    {
        var read = session[$"SELECT position, checksum FROM daybook_positions WHERE {Row}"].Bind(1, projection.Name)
            .Bind(2, projection.Version);
        if (!read.Step())
            return null;
        var (position, checksum) = (read.Text(0), read.Int64(1));
        read.Reset();
        return checksum == ChecksumOf(projection.Name, projection.Version, position)
            ? position
            : throw SqliteErrors.Corrupted(database.Path, $"holds a position of projection {projection} that does not match its checksum");
    }

    internal void Write(SqliteSession session, string position) =>
        session[
            "INSERT INTO daybook_positions VALUES (?1, ?2, ?3, ?4) " +
            "ON CONFLICT DO UPDATE SET position = excluded.position, checksum = excluded.checksum"]
            .Bind(1, projection.Name).Bind(2, projection.Version).Bind(3, position)
            .Bind(4, ChecksumOf(projection.Name, projection.Version, position)).Run();

    /// <summary>Removes the row of another version.</summary>
    internal void Remove(SqliteSession session, long version)
    {
        if (HasTable(session))
            session[$"DELETE FROM daybook_positions WHERE {Row}"].Bind(1, projection.Name).Bind(2, version).Run();
    }
}

using System.Text;
using Daybook.Projections;

namespace Daybook.Embedded.Sqlite;

/// <summary>
/// The position of one version of a projection that is atomic or follows the book's order. The table exists only in a file
/// that has had such a projection, so earlier releases still open the file.
/// </summary>
internal sealed class SqlitePositions(ProjectionId projection, SqliteDatabase database)
{
    private const string Row = "projection = ?1 AND version = ?2";

    internal static bool HasTable(SqliteSession session) =>
        session.Scalar("SELECT count(*) FROM sqlite_schema WHERE name = 'daybook_positions'") > 0;

    internal static long ChecksumOf(string projection, long version, string position) =>
        SqliteChecksum.Of(SqliteSchema.TableOf(projection, version), Encoding.UTF8.GetBytes(position));

    /// <summary>Compares the code with a version that has started.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the version was written in the other way.</exception>
    internal void Check(SqliteSession session, bool isAtomic)
    {
        var wasAtomic = HasTable(session) && Read(session) is { } position && !IOrderedWriter.IsOrdered(position);
        if (wasAtomic != isAtomic)
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"The read model of projection {projection} in '{database.Path}' was written with Atomic = " +
                $"{(wasAtomic ? "true" : "false")}. Raise the version in its [Projection] attribute to rebuild it, or revert the change.");
    }

    /// <summary>Records that a new version is atomic, and checks any other. Call it before each claim.</summary>
    internal void Admit(SqliteSession session, bool isAtomic, bool hasStarted)
    {
        if (hasStarted)
            Check(session, isAtomic);
        else if (isAtomic)
            Create(session, "");
    }

    /// <inheritdoc cref="IOrderedWriter.ChooseOrderAsync"/>
    internal bool Choose(SqliteSession session, bool wantsOrder, bool hasStarted)
    {
        if (wantsOrder && !hasStarted)
            Create(session, IOrderedWriter.Start);
        return HasTable(session) && IOrderedWriter.IsOrdered(Read(session));
    }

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

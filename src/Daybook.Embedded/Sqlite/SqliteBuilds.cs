using Daybook.Projections;

namespace Daybook.Embedded.Sqlite;

/// <summary>Lists and drops the versions of projections in a file. Each has one build.</summary>
internal static class SqliteBuilds
{
    /// <summary>Other versions count as shown until the one that this process has is complete.</summary>
    internal static IEnumerable<KeptBuild> List(SqliteSession session, List<SqliteWriter> writers)
    {
        foreach (var name in session["SELECT DISTINCT projection FROM daybook_checkpoints WHERE instr(projection, ':') = 0"].Texts())
        {
            var writer = writers.Find(each => each.Projection.Name == name);
            var all = writer?.Loan?.ReadVersions(session) ?? SqliteVersions.Read(session, name);
            var own = all.FindAll(each => each.Projection == writer?.Projection);
            var isFilling = own.Count == 0 || own.Exists(each => !each.HasCaughtUp) || all.Exists(each => each.IsLent);
            if (writer is not null)
                yield return new(writer.Projection, 1, isFilling ? BuildUse.Filling : BuildUse.Shown);
            foreach (var other in all.Select(each => each.Projection).Distinct().Where(each => each != writer?.Projection))
            {
                yield return new(other, 1, isFilling ? BuildUse.Shown : BuildUse.Unused)
                {
                    OwnTables = SqliteSchema.Has(session, SqliteSchema.TableOf(other)) ? null : LeftTables(session, other, writer),
                };
            }
        }
    }

    /// <summary>Drops a version of documents.</summary>
    /// <param name="session">The open transaction.</param>
    /// <param name="database">The file.</param>
    /// <param name="version">The version.</param>
    /// <param name="keepsTable">Whether a reader may still use its table, which is then emptied.</param>
    internal static void Drop(SqliteSession session, SqliteDatabase database, ProjectionId version, bool keepsTable)
    {
        var table = SqliteSchema.TableOf(version);
        if (keepsTable)
        {
            session.Execute($"DELETE FROM {table}");
        }
        else
        {
            SqliteIndexCatalog.DropAll(session, table);
            session.Execute($"DROP TABLE IF EXISTS {table}");
            SqliteShapes.Remove(session, table);
        }
        SqliteContents.Remove(session, table);
        new SqliteCheckpoints(version, database).Remove(session, version.Version);
        new SqlitePositions(version, database).Remove(session, version.Version);
        SqliteRemovals.Remove(session, version);
        SqliteOrigins.Remove(session, version);
    }

    private static List<string> LeftTables(SqliteSession session, ProjectionId version, SqliteWriter? running) =>
    [
        .. SqliteOwnTables.Of(session, version).Except(running?.Tables(session) ?? [], StringComparer.OrdinalIgnoreCase)
            .Where(table => SqliteOwnTables.IsOrdinary(session, table)
                && session.Scalar($"SELECT EXISTS (SELECT 1 FROM {SqliteOwnTables.Quoted(table)})") == 1),
    ];
}

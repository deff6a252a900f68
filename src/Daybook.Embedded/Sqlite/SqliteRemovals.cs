using Daybook.Projections;

namespace Daybook.Embedded.Sqlite;

/// <summary>The last removal that each version of a projection has followed. The table is optional, so earlier releases still open the
/// file.</summary>
internal static class SqliteRemovals
{
    private const string Table = "daybook_removals";
    private const string Row = "projection = ?1 AND version = ?2";

    internal static ReadModelProgress ReadProgress(SqliteSession session, ProjectionId projection, string? position)
    {
        var skipped = new List<(StreamId, StreamVersion)>();
        var read = At(session, projection, $"SELECT stream, stream_version FROM daybook_skips WHERE {Row}");
        while (read.Step())
            skipped.Add((new StreamId(read.Text(0)), new StreamVersion(read.Int64(1))));
        read.Reset();
        var checkpoints = SqliteVersions.Read(session, projection.Name).Where(each => each.Projection == projection);
        return new(checkpoints.ToDictionary(each => each.Partition, each => each.Next), position ?? "")
        {
            Skipped = skipped,
            LastRemoval = Read(session, projection),
            Origins = SqliteOrigins.Read(session, projection),
        };
    }

    internal static void Save(SqliteSession session, ProjectionId projection, long number)
    {
        session.Execute($"CREATE TABLE IF NOT EXISTS {Table} (projection TEXT NOT NULL, version INTEGER NOT NULL, " +
            "last_removal INTEGER NOT NULL, PRIMARY KEY (projection, version)) STRICT");
        At(session, projection, $"INSERT INTO {Table} VALUES (?1, ?2, ?3) ON CONFLICT DO UPDATE SET last_removal = max(last_removal, ?3)")
            .Bind(3, number).Run();
    }

    internal static void Remove(SqliteSession session, ProjectionId projection)
    {
        if (SqliteSchema.Has(session, Table))
            At(session, projection, $"DELETE FROM {Table} WHERE {Row}").Run();
    }

    private static long Read(SqliteSession session, ProjectionId projection)
    {
        if (!SqliteSchema.Has(session, Table))
            return 0;
        var read = At(session, projection, $"SELECT last_removal FROM {Table} WHERE {Row}");
        var number = read.Step() ? read.Int64(0) : 0;
        read.Reset();
        return number;
    }

    private static SqliteStatement At(SqliteSession session, ProjectionId projection, string sql) =>
        session[sql].Bind(1, projection.Name).Bind(2, projection.Version);
}

using Daybook.Projections;

namespace Daybook.Embedded.Sqlite;

/// <summary>Reads the checkpoints of all versions of a projection.</summary>
internal static class SqliteVersions
{
    /// <summary>Checksums are left to the runner, which parks at a damaged checkpoint.</summary>
    internal static List<VersionCheckpoint> Read(SqliteSession session, string projection)
    {
        var found = new List<VersionCheckpoint>();
        var read = session[$"SELECT version, partition, {SqliteCheckpoint.Columns} FROM daybook_checkpoints WHERE projection = ?1"]
            .Bind(1, projection);
        while (read.Step())
        {
            var (version, partition) = ((int)read.Int64(0), (int)read.Int64(1));
            var (row, _) = SqliteCheckpoint.Of(read, 2, projection, version, partition);
            found.Add(new(new ProjectionId(projection, version), new PartitionId(partition), row.Next, row.Epoch, row.CaughtUp, row.Book));
        }
        read.Reset();
        return found;
    }
}

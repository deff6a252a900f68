using Daybook.Files;
using Daybook.Projections;
using Daybook.Reactions;
using Microsoft.Data.Sqlite;

namespace Daybook.Embedded.Sqlite;

/// <summary>Reads the checkpoints of reactions from a file of any release that no process has open, and changes nothing in its
/// folder.</summary>
internal static class SqliteProgressFile
{
    /// <param name="path">The file.</param>
    /// <param name="book">The book whose checkpoints are wanted. Those that name no book are read in any case.</param>
    /// <exception cref="DaybookException">The file is damaged, of a later format, or cannot be read.</exception>
    public static IReadOnlyList<ReactionProgress> Read(string path, Guid? book)
    {
        try
        {
            return new FileInfo($"{path}-wal") is { Exists: true, Length: > 0 } ? ReadCopy(path, book) : Read(Immutable(path), path, book);
        }
        catch (SqliteException error)
        {
            throw SqliteErrors.From(error, path);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new DaybookException(ErrorCode.StoreFailed, $"The read model database '{path}' cannot be read: {error.Message}", error);
        }
    }

    /// <summary>Without this, even a reader creates the files of the write-ahead log. Separators are escaped too, so that SQLite gets
    /// drive letters and UNC paths unchanged.</summary>
    private static string Immutable(string path) => $"file:{Uri.EscapeDataString(path)}?immutable=1";

    /// <summary>After a crash, SQLite must recover the write-ahead log before it reads. A private copy is recovered instead.</summary>
    private static List<ReactionProgress> ReadCopy(string path, Guid? book)
    {
        var folder = Directory.CreateTempSubdirectory("daybook-progress-");
        try
        {
            var copy = Path.Combine(folder.FullName, "copy.db");
            FileRetry.Copy(path, copy);
            FileRetry.Copy($"{path}-wal", $"{copy}-wal");
            return Read(copy, path, book);
        }
        finally
        {
            folder.DeleteWithRetry();
        }
    }

    private static List<ReactionProgress> Read(string source, string path, Guid? book)
    {
        using var session = new SqliteSession(new SqliteProjectionOptions { Path = source }, SqliteOpenMode.ReadOnly);
        var (format, found) = (session.Scalar("PRAGMA user_version"), new List<ReactionProgress>());
        if (format > SqliteSchema.Format)
            throw SqliteErrors.Newer(path, format);
        if (format == 0)
            return found;
        var columns = format == 1 ? "next_offset, epoch, caught_up, '', 0" : SqliteCheckpoint.Columns; // it has no books and checksums
        var read = session[$"SELECT projection, partition, {columns} FROM daybook_checkpoints WHERE projection GLOB ?1 AND version = 1"]
            .Bind(1, $"{ProjectionId.ReactionPrefix}*");
        while (read.Step())
        {
            var (name, partition) = (read.Text(0), new PartitionId((int)read.Int64(1)));
            var (checkpoint, isSound) = SqliteCheckpoint.Of(read, 2, name, 1, partition.Value);
            if (format > 1 && !isSound)
                throw SqliteErrors.Corrupted(path,
                    $"holds a checkpoint of {name} on partition {partition} that does not match its checksum");
            if (checkpoint.Book is null || checkpoint.Book == book?.ToString())
                found.Add(new ReactionProgress(name, new Position(partition, checkpoint.Next)));
        }
        return found;
    }
}

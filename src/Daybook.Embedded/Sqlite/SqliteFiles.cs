using Daybook.Files;

namespace Daybook.Embedded.Sqlite;

/// <summary>
/// The files that an open database uses. On Unix, connections keep working on a file that was deleted or replaced, and their commits are
/// lost. The files are only looked up, never opened: closing any descriptor would release SQLite's locks.
/// </summary>
internal sealed class SqliteFiles(string path)
{
    private readonly ulong? _database = Inodes.Of(path);
    private readonly (string Path, ulong? Id)[] _companions =
        [($"{path}-wal", Inodes.Of($"{path}-wal")), ($"{path}-shm", Inodes.Of($"{path}-shm"))];

    /// <summary>Whether the path names another file, or none. Windows allows neither while a connection is open.</summary>
    internal bool IsReplaced => Inodes.Of(path) switch
    {
        null => true,
        0 => false,
        var id => _database is not 0 && id != _database,
    };

    /// <summary>Deletes the log of the former file, which would corrupt the new one. Call it while a connection is still open, so that no
    /// other file can have the same id.</summary>
    internal void DeleteStaleLog()
    {
        foreach (var (companion, id) in _companions)
        {
            if (id is not (null or 0) && Inodes.Of(companion) == id)
                new PhysicalFileSystem().DeleteWithRetry(companion);
        }
    }
}

using System.Runtime.InteropServices;

namespace Daybook.Embedded.Sqlite;

/// <summary>
/// The files that an open database uses. On Unix, connections keep working on a file that was deleted or replaced, and their commits are
/// lost. The files are only looked up, never opened: closing any descriptor would release SQLite's locks.
/// </summary>
internal sealed partial class SqliteFiles(string path)
{
    private const int CurrentDirectory = -100; // AT_FDCWD
    private const uint WantsInode = 0x100; // STATX_INO
    private const int StatusWords = 32; // struct statx has 256 bytes on every architecture
    private const int InodeWord = 4;

    private static bool s_hasInodes = OperatingSystem.IsLinux();

    private readonly ulong? _database = IdOf(path);
    private readonly (string Path, ulong? Id)[] _companions = [($"{path}-wal", IdOf($"{path}-wal")), ($"{path}-shm", IdOf($"{path}-shm"))];

    /// <summary>Whether the path names another file, or none. Windows allows neither while the database is open.</summary>
    internal bool IsReplaced => !OperatingSystem.IsWindows() && IdOf(path) switch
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
            if (id is not (null or 0) && IdOf(companion) == id)
                File.Delete(companion);
        }
    }

    /// <returns>The inode; 0 where the system does not report it; null if there is no such file.</returns>
    private static unsafe ulong? IdOf(string file)
    {
        var status = stackalloc ulong[StatusWords];
        try
        {
            if (s_hasInodes && Status(CurrentDirectory, file, 0, WantsInode, status) == 0)
                return status[InodeWord];
        }
        catch (EntryPointNotFoundException)
        {
            s_hasInodes = false;
        }
        return File.Exists(file) ? 0 : null;
    }

    [LibraryImport("libc", EntryPoint = "statx", StringMarshalling = StringMarshalling.Utf8)]
    private static unsafe partial int Status(int directory, string path, int flags, uint mask, ulong* status);
}

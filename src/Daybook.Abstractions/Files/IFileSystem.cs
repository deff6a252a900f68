namespace Daybook.Files;

/// <summary>
/// The file operations that a store needs, abstracted so that tests can inject failures. Paths are absolute or relative to the current
/// directory. Calls block, so stores make them on a separate thread.
/// </summary>
/// <remarks>I/O errors are <see cref="IOException"/> or <see cref="UnauthorizedAccessException"/> as the platform gives them.
/// Stores close a file before they replace or delete it, and retry for two seconds while another program has it open.</remarks>
public interface IFileSystem
{
    /// <summary>Opens an existing file for reading and writing, or creates a new one if <paramref name="create"/> is true.</summary>
    /// <remarks>A file to create must not exist yet. Any other file must exist.</remarks>
    IFile Open(string path, bool create);

    /// <summary>Opens a file for reading only; it must exist.</summary>
    IFile OpenRead(string path);

    /// <summary>
    /// Locks a folder exclusively by creating and locking a file in it. The lock is held until it is disposed or the process ends.
    /// </summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.AlreadyInUse"/> when another holder has it;
    /// the message names its process.</exception>
    IFolderLock Lock(string path);

    /// <summary>Creates a folder and any missing parent folders. Does nothing if the folder exists.</summary>
    void CreateDirectory(string path);

    /// <summary>The names (not paths) of the files in a folder, in ordinal order.</summary>
    IReadOnlyList<string> List(string path);

    /// <summary>Whether a file exists.</summary>
    bool Exists(string path);

    /// <summary>Deletes a file. Call <c>SyncDirectory</c> afterward to make the deletion survive a power failure.</summary>
    void Delete(string path);

    /// <summary>
    /// Renames a file atomically, replacing any file that has the new name. Call <c>SyncDirectory</c> afterward to make the change survive
    /// a power failure.
    /// </summary>
    void Rename(string from, string to);

    /// <summary>Flushes a folder to disk, so that file creations, deletions and renames in it survive a power failure.</summary>
    void SyncDirectory(string path);

    /// <summary>
    /// Returns the free space on an existing folder's disk, in bytes, or null if it is unknown. The default implementation returns null.
    /// </summary>
    long? FreeBytes(string path) => null;
}

/// <summary>An exclusive lock on a folder.</summary>
public interface IFolderLock : IDisposable
{
    /// <summary>Whether the lock is still held.</summary>
    /// <remarks>
    /// It becomes false when another process writes itself into the lock file, which is possible only if the file system does not enforce
    /// locks. The former owner must then stop acknowledging writes. A check takes about a microsecond.
    /// </remarks>
    bool IsHeld { get; }
}

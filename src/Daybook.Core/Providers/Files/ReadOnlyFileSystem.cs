namespace Daybook.Files;

#pragma warning disable RS0030 // implements IFileSystem, whose callers retry

/// <summary>
/// The files of this machine for a program that only reads them. Files are opened without write access, the lock is shared with other
/// readers, and every other change fails, so nothing that is opened through it can alter a folder.
/// </summary>
internal sealed class ReadOnlyFileSystem : IFileSystem
{
    private readonly PhysicalFileSystem _files = new();

    public IFile Open(string path, bool create) => create ? throw ReadOnly(path) : OpenRead(path);

    public IFile OpenRead(string path) => _files.OpenRead(path);

    public IFolderLock Lock(string path) => SharedFolderLock.Take(path);

    /// <summary>Does nothing: a missing folder is read as an empty one.</summary>
    public void CreateDirectory(string path)
    {
    }

    public IReadOnlyList<string> List(string path) => Directory.Exists(path) ? _files.List(path) : [];

    public bool Exists(string path) => _files.Exists(path);

    public void Delete(string path) => throw ReadOnly(path);

    public void Rename(string from, string to) => throw ReadOnly(from);

    /// <summary>Does nothing: there is no change to make durable.</summary>
    public void SyncDirectory(string path)
    {
    }

    private static IOException ReadOnly(string path) => new($"'{path}' cannot be changed, because its folder was opened read-only.");
}

using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Daybook.Files;

#pragma warning disable RS0030 // implements IFileSystem, whose callers retry

/// <summary>The <see cref="IFileSystem"/> that reads and writes real files on the local disk.</summary>
/// <remarks>
/// To flush to disk, Linux uses fdatasync for files and fsync for folders, macOS uses F_FULLFSYNC, and Windows FlushFileBuffers.
/// </remarks>
public sealed class PhysicalFileSystem : IFileSystem
{
    /// <summary>The same files for a program that only reads them: its locks are shared, and every change fails.</summary>
    internal static IFileSystem ReadOnly { get; } = new ReadOnlyFileSystem();

    /// <inheritdoc/>
    public IFile Open(string path, bool create) => new PhysicalFile(
        File.OpenHandle(path, create ? FileMode.CreateNew : FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite | FileShare.Delete),
        path);

    /// <inheritdoc/>
    public IFile OpenRead(string path) =>
        new PhysicalFile(File.OpenHandle(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete), path);

    /// <inheritdoc/>
    public IFolderLock Lock(string path) => PhysicalFolderLock.Take(path);

    /// <inheritdoc/>
    /// <remarks>Each folder that is made is durable when the call returns, and open to its owner only (0700).</remarks>
    public void CreateDirectory(string path)
    {
        if (Directory.Exists(path))
            return;
        var parent = Path.GetDirectoryName(Path.GetFullPath(path));
        if (parent is not null)
            CreateDirectory(parent);
        if (OperatingSystem.IsWindows())
            Directory.CreateDirectory(path);
        else
            Directory.CreateDirectory(path, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        if (parent is not null)
            SyncDirectory(parent);
    }

    /// <inheritdoc/>
    public long? FreeBytes(string path) => DiskSize.Of(path).Free;

    /// <inheritdoc/>
    public IReadOnlyList<string> List(string path) =>
        [.. Directory.EnumerateFiles(path).Select(file => Path.GetFileName(file)).Order(StringComparer.Ordinal)];

    /// <inheritdoc/>
    public bool Exists(string path) => File.Exists(path);

    /// <inheritdoc/>
    public void Delete(string path) => File.Delete(path);

    /// <inheritdoc/>
    public void Rename(string from, string to) => File.Move(from, to, overwrite: true);

    /// <inheritdoc/>
    public void SyncDirectory(string path)
    {
        if (OperatingSystem.IsWindows())
        {
            WindowsFolders.Sync(path);
            return;
        }
        var descriptor = NativeMethods.OpenReadOnly(path);
        if (descriptor < 0)
            throw Failure(path);
        using var folder = new SafeFileHandle(descriptor, ownsHandle: true);
        if (NativeMethods.Sync(folder) != 0)
            throw Failure(path);
    }

    private static IOException Failure(string path)
    {
        var error = Marshal.GetLastPInvokeError();
        return new IOException($"Could not flush folder '{path}': {Marshal.GetPInvokeErrorMessage(error)}.", error);
    }
}

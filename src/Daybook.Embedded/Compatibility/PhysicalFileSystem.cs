using System.ComponentModel;
using Daybook.Files;

namespace Daybook.Embedded.Files;

#pragma warning disable RS0030 // implements IFileSystem, whose callers retry

/// <summary>Forwards to <see cref="Daybook.Files.PhysicalFileSystem"/>, which new code uses.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class PhysicalFileSystem : IFileSystem
{
    private readonly Daybook.Files.PhysicalFileSystem _files = new();

    /// <inheritdoc/>
    public IFile Open(string path, bool create) => _files.Open(path, create);

    /// <inheritdoc/>
    public IFile OpenRead(string path) => _files.OpenRead(path);

    /// <inheritdoc cref="IFileSystem.Lock"/>
    public IDisposable Lock(string path) => _files.Lock(path);

    /// <inheritdoc/>
    public void CreateDirectory(string path) => _files.CreateDirectory(path);

    /// <inheritdoc/>
    public IReadOnlyList<string> List(string path) => _files.List(path);

    /// <inheritdoc/>
    public bool Exists(string path) => _files.Exists(path);

    /// <inheritdoc/>
    public void Delete(string path) => _files.Delete(path);

    /// <inheritdoc/>
    public void Rename(string from, string to) => _files.Rename(from, to);

    /// <inheritdoc/>
    public void SyncDirectory(string path) => _files.SyncDirectory(path);

    /// <inheritdoc/>
    public long? FreeBytes(string path) => _files.FreeBytes(path);

    IFolderLock IFileSystem.Lock(string path) => _files.Lock(path);
}

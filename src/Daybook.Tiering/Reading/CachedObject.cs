using Daybook.Files;

namespace Daybook.Tiering.Reading;

/// <summary>A file of the disk tier. The cache disposes of what it removes.</summary>
internal sealed class CachedObject(IFileSystem files, string path, CacheDeletions deletions) : IDisposable
{
    /// <summary>Writes the file without waiting for the device: what a crash leaves of it does not verify.</summary>
    public void Write(ReadOnlyMemory<byte> content)
    {
        using var file = files.OpenWithRetry(path, create: true);
        file.Write(0, [content]);
    }

    public int Read(long offset, Span<byte> destination)
    {
        using var file = files.OpenReadWithRetry(path);
        return file.Read(offset, destination);
    }

    public void Dispose() => deletions.TryDelete(path);
}

namespace Daybook.Files;

/// <summary>
/// An open file that is read and written at byte offsets. Many threads may read it at once, but only one may write or flush.
/// </summary>
public interface IFile : IDisposable
{
    /// <summary>The length in bytes.</summary>
    long Length { get; }

    /// <summary>Reads into a buffer until it is full or the file ends.</summary>
    /// <returns>The number of bytes read.</returns>
    int Read(long offset, Span<byte> destination);

    /// <summary>Writes buffers consecutively, starting at a byte offset, and grows the file if needed.</summary>
    /// <remarks>The data is not durable until <see cref="Sync"/> is called. After a crash, the file may contain any part of it.</remarks>
    void Write(long offset, IReadOnlyList<ReadOnlyMemory<byte>> buffers);

    /// <summary>
    /// Reserves disk space by growing the file to the given length in bytes. The new bytes read as zeros. It never shrinks the file.
    /// </summary>
    void Allocate(long length);

    /// <summary>Truncates or extends the file to a length in bytes.</summary>
    void SetLength(long length);

    /// <summary>Flushes all written data to disk (fdatasync).</summary>
    /// <remarks>After a failure, the content on disk is unknown, even if a retry succeeds.</remarks>
    void Sync();
}

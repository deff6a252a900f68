using System.Buffers;
using Daybook.Files;

namespace Daybook.Embedded.Store.Format;

/// <summary>
/// What a segment file holds. Most of a young one is reserved space, which reads as zeros: it is neither copied nor looked at again, so a
/// store opens in a time that depends on what was written.
/// </summary>
internal sealed class SegmentContent
{
    private const int ChunkBytes = 256 * 1024;

    private readonly int _fileLength;
    private byte[]? _bytes;

    private SegmentContent(int fileLength) => _fileLength = fileLength;

    /// <summary>The length of the file.</summary>
    public int Length { get; private set; }

    /// <summary>Where the last byte ends that is not zero.</summary>
    public int Used { get; private set; }

    public ReadOnlyMemory<byte> Memory => Bytes.AsMemory(0, Length);

    public ReadOnlySpan<byte> Span => Bytes.AsSpan(0, Length);

    /// <summary>A blank file needs none. The array is new and large, so the system gives memory only for what is written to it.</summary>
    private byte[] Bytes => _bytes ??= new byte[_fileLength];

    public static SegmentContent Read(IFile file)
    {
        var content = new SegmentContent(checked((int)file.Length));
        var chunk = ArrayPool<byte>.Shared.Rent(ChunkBytes);
        try
        {
            while (file.Read(content.Length, chunk.AsSpan(0, Math.Min(ChunkBytes, content._fileLength - content.Length))) is var read
                and > 0)
                content.Add(chunk.AsSpan(0, read));
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(chunk);
        }
        return content;
    }

    private void Add(ReadOnlySpan<byte> chunk)
    {
        var used = chunk.LastIndexOfAnyExcept((byte)0) + 1;
        if (used > 0)
        {
            chunk[..used].CopyTo(Bytes.AsSpan(Length));
            Used = Length + used;
        }
        Length += chunk.Length;
    }
}

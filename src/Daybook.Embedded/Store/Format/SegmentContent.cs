using Daybook.Files;

namespace Daybook.Embedded.Store.Format;

/// <summary>
/// What a segment file holds. It is read from front to back, and only the bytes that were not released are in memory. Most of a young
/// segment is reserved space, which reads as zeros and is looked at only once.
/// </summary>
internal sealed class SegmentContent
{
    private const int ChunkBytes = 256 * 1024;

    private readonly IFile _file;
    private byte[] _window = [];
    private int _start;
    private int _end;
    private int _released;

    public SegmentContent(IFile file)
    {
        (_file, Length) = (file, checked((int)file.Length));
        Used = FindUsed();
    }

    /// <summary>The length of the file.</summary>
    public int Length { get; }

    /// <summary>Where the last byte ends that is not zero.</summary>
    public int Used { get; }

    /// <summary>Some bytes that were not released; fewer at the end of the file. Each byte is read from the file only once, so what was
    /// verified stays as it was. The result is valid until the next call.</summary>
    public ReadOnlyMemory<byte> At(long offset, int length)
    {
        var end = (int)Math.Min(offset + length, Length);
        if (end > _end)
            ReadUpTo((int)Math.Min((long)end + ChunkBytes, Length));
        return _window.AsMemory((int)offset - _start, end - (int)offset);
    }

    /// <summary>Gives up the bytes before an offset, up to which the file must have been read.</summary>
    public void Release(long offset) => _released = Math.Max(_released, (int)offset);

    private void ReadUpTo(int end)
    {
        var kept = _window.AsSpan(_released - _start, _end - _released);
        if (end - _released > _window.Length)
            _window = GC.AllocateUninitializedArray<byte>((int)Math.Min(2L * (end - _released), Length - _released));
        kept.CopyTo(_window);
        _start = _released;
        Read(_end, _window.AsSpan(_end - _start, end - _end));
        _end = end;
    }

    private int FindUsed()
    {
        var chunk = BufferPool<byte>.Instance.Rent(ChunkBytes);
        try
        {
            for (var end = Length; end > 0; end -= ChunkBytes)
            {
                var start = Math.Max(0, end - ChunkBytes);
                var bytes = chunk.AsSpan(0, end - start);
                Read(start, bytes);
                if (bytes.LastIndexOfAnyExcept((byte)0) is var last and >= 0)
                    return start + last + 1;
            }
            return 0;
        }
        finally
        {
            BufferPool<byte>.Instance.Return(chunk);
        }
    }

    private void Read(int offset, Span<byte> bytes)
    {
        if (_file.Read(offset, bytes) < bytes.Length)
            throw new EndOfStreamException("A segment file became shorter while it was read.");
    }
}

using Microsoft.Win32.SafeHandles;

namespace Daybook.Cli.Books;

/// <summary>The segment that another process is appending to, and how far it was written at one moment. A segment starts as zeros and is
/// only appended to, so the bytes before that point can be copied later.</summary>
internal sealed class LogTail : IDisposable
{
    private const int ChunkBytes = 64 * 1024;

    private readonly SafeFileHandle _file;
    private readonly long _length;
    private readonly long _written;

    private LogTail(string path, SafeFileHandle file)
    {
        (Path, _file, _length) = (path, file, RandomAccess.GetLength(file));
        _written = FindEnd();
    }

    public string Path { get; }

    /// <returns>Null for a segment that was prepared but is not in use yet.</returns>
    public static LogTail? TryOpen(string path)
    {
        var file = File.OpenHandle(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
        LogTail? tail = null;
        try
        {
            Span<byte> first = stackalloc byte[1];
            return tail = RandomAccess.Read(file, first, 0) == 1 && first[0] != 0 ? new LogTail(path, file) : null;
        }
        finally
        {
            if (tail is null)
                file.Dispose();
        }
    }

    /// <summary>Writes the segment as it was. The copy keeps the zeros at the end, because the last record may end in some.</summary>
    public void CopyTo(string path)
    {
        RandomAccess.FlushToDisk(_file); // later backups build on this one, so it must have no entry that the book can still lose
        using var copy = File.Create(path);
        var chunk = new byte[ChunkBytes];
        for (var at = 0L; at < _written; at += ChunkBytes)
            copy.Write(chunk, 0, RandomAccess.Read(_file, chunk.AsSpan(0, (int)Math.Min(ChunkBytes, _written - at)), at));
        copy.SetLength(_length);
    }

    public void Dispose() => _file.Dispose();

    /// <summary>Searches backwards, because an entry may contain any number of zeros.</summary>
    private long FindEnd()
    {
        var chunk = new byte[ChunkBytes];
        for (var at = _length / ChunkBytes * ChunkBytes; at >= 0; at -= ChunkBytes)
        {
            var read = RandomAccess.Read(_file, chunk.AsSpan(0, (int)Math.Min(ChunkBytes, _length - at)), at);
            if (chunk.AsSpan(0, read).LastIndexOfAnyExcept((byte)0) is >= 0 and var last)
                return at + last + 1;
        }
        return 0;
    }
}

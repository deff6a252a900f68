using System.Text;
using Daybook.Files;

namespace Daybook.Cli.Importing;

/// <summary>A run of whole lines in a <see cref="LineFile"/>.</summary>
/// <param name="Number">The number of the first, from 1.</param>
/// <param name="Start">Its first byte.</param>
/// <param name="End">The byte after the text of the last.</param>
internal readonly record struct LineRange(long Number, long Start, long End);

/// <summary>Reads the lines of a text file as UTF-8, in any order and in bounded memory. One enumeration at a time.</summary>
internal sealed class LineFile : IDisposable
{
    /// <summary>The largest event fits, in base64.</summary>
    public const int MaxLineBytes = 32 << 20;

    private readonly string _path;
    private readonly FileStream _file;
    private byte[] _buffer = new byte[64 * 1024];

    private LineFile(string path, FileStream file) => (_path, _file) = (path, file);

    public LineRange All => new(1, 0, _file.Length);

    /// <summary>Opens a file. One in UTF-16 or UTF-32 is converted into a temporary file.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: it does not exist, or is a pipe.</exception>
    public static LineFile Open(string path)
    {
        if (!File.Exists(path))
            throw new DaybookException(ErrorCode.InvalidArgument, $"The file '{path}' does not exist. Create it with 'daybook export'.");
        var file = File.OpenRead(path);
        if (file.CanSeek)
            return new LineFile(path, InUtf8(file, path));
        file.Dispose();
        throw new DaybookException(ErrorCode.InvalidArgument,
            $"'{path}' is a pipe, but the import reads its input several times. Save the export to a file first.");
    }

    /// <summary>The lines of a range. The text of each is valid until the next is read.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.TooLarge"/>: a line is longer than <see cref="MaxLineBytes"/>.</exception>
    public IEnumerable<(LineRange Range, ReadOnlyMemory<byte> Text)> Read(LineRange range)
    {
        var (number, position, buffered) = (range.Number, range.Start, Memory<byte>.Empty);
        while (position < range.End)
        {
            var length = buffered.Span.IndexOfAny((byte)'\r', (byte)'\n');
            if ((length < 0 || length == buffered.Length - 1) && position + buffered.Length < range.End)
            {
                buffered = Fill(buffered, number, position, range.End); // a carriage return may be followed by a line feed
                continue;
            }
            length = length < 0 ? buffered.Length : length;
            yield return (new LineRange(number++, position, position + length), buffered[..length]);
            var taken = Math.Min(buffered.Length, length + (buffered.Span[length..].StartsWith("\r\n"u8) ? 2 : 1));
            position += taken;
            buffered = buffered[taken..];
        }
    }

    /// <summary>An error that names a line.</summary>
    public DaybookException ErrorAt(long number, string problem, ErrorCode code = ErrorCode.InvalidArgument, Exception? cause = null) =>
        new(code, $"Line {number} of '{_path}': {problem}", cause);

    public void Dispose() => _file.Dispose();

    private static FileStream InUtf8(FileStream file, string path)
    {
        Span<byte> start = stackalloc byte[4];
        var strict = TextFile.EncodingOf(start[..RandomAccess.Read(file.SafeFileHandle, start, 0)]);
        if (strict is UTF8Encoding)
            return file;
        using var converted = Encoding.CreateTranscodingStream(file, strict, Encoding.UTF8);
        var copy = TemporaryFile.Create(bufferSize: 0);
        try
        {
            converted.CopyTo(copy);
            return copy;
        }
        catch (DecoderFallbackException e)
        {
            copy.Dispose();
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"'{path}' begins as {strict.WebName}, but is not valid in that encoding. Export it again with --to.", e);
        }
    }

    /// <summary>Moves the beginning of a line to the front of the buffer, and reads on.</summary>
    private Memory<byte> Fill(Memory<byte> begun, long number, long position, long end)
    {
        const int LargestBuffer = MaxLineBytes + 2;
        if (begun.Length == LargestBuffer)
            throw ErrorAt(number, $"It is longer than {MaxLineBytes >> 20} MiB. Each line must be one event, as 'daybook export' writes " +
                "it. Check that the file has its line breaks.", ErrorCode.TooLarge);
        if (begun.Length == _buffer.Length)
            _buffer = new byte[Math.Min(5 * _buffer.Length, LargestBuffer)];
        begun.CopyTo(_buffer);
        var wanted = (int)Math.Min(_buffer.Length, end - position) - begun.Length;
        var read = RandomAccess.Read(_file.SafeFileHandle, _buffer.AsSpan(begun.Length, wanted), position + begun.Length);
        return read > 0 ? _buffer.AsMemory(0, begun.Length + read)
            : throw ErrorAt(number, "The file became shorter during the import. Run the import again when the file is complete.");
    }
}

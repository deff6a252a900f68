using System.Buffers;
using System.IO.Pipelines;
using System.Text;

namespace Bank.Import;

/// <summary>Opens a file as text: UTF-8, UTF-16 or UTF-32, with or without a byte order mark.</summary>
internal static class CsvText
{
    private const int MarkLength = 4;

    /// <summary>The reader throws on invalid bytes. One that detects the encoding itself would replace them with U+FFFD.</summary>
    /// <param name="content">The bytes; stays open.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    public static async Task<StreamReader> OpenAsync(Stream content, CancellationToken cancellationToken)
    {
        var pipe = PipeReader.Create(content, new StreamPipeReaderOptions(leaveOpen: true));
        var start = (await pipe.ReadAtLeastAsync(MarkLength, cancellationToken)).Buffer;
        var encoding = EncodingOf(start.Slice(0, Math.Min(MarkLength, start.Length)).ToArray());
        pipe.AdvanceTo(start.Start);
        return new StreamReader(pipe.AsStream(), encoding, detectEncodingFromByteOrderMarks: false);
    }

    /// <summary>A header begins with an ASCII character, so zero bytes reveal the encoding of a file without a mark.</summary>
    private static Encoding EncodingOf(byte[] start) => start switch
    {
        [0xFF, 0xFE, 0, 0] or [_, 0, 0, 0] => new UTF32Encoding(bigEndian: false, byteOrderMark: true, throwOnInvalidCharacters: true),
        [0, 0, ..] => new UTF32Encoding(bigEndian: true, byteOrderMark: true, throwOnInvalidCharacters: true),
        [0xFF, 0xFE, ..] or [_, 0, ..] => new UnicodeEncoding(bigEndian: false, byteOrderMark: true, throwOnInvalidBytes: true),
        [0xFE, 0xFF, ..] or [0, _, ..] => new UnicodeEncoding(bigEndian: true, byteOrderMark: true, throwOnInvalidBytes: true),
        _ => new UTF8Encoding(encoderShouldEmitUTF8Identifier: true, throwOnInvalidBytes: true),
    };
}

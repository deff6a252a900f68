using System.Text;

namespace Daybook.Files;

/// <summary>
/// Decodes the text files that users write, however their editor or shell saved them: UTF-8, UTF-16 or UTF-32, with or without a byte order
/// mark. Bytes that are not valid in the encoding are an error, never a replacement character.
/// </summary>
internal static class TextFile
{
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the file is not Unicode text.</exception>
    public static async Task<string> ReadAsync(string path, CancellationToken cancellationToken = default) =>
        Decode(await File.ReadAllBytesAsync(path, cancellationToken).ConfigureAwait(false), path);

    /// <inheritdoc cref="ReadAsync"/>
    public static string Read(string path) => Decode(File.ReadAllBytes(path), path);

    /// <summary>
    /// A PEM file. Its blocks are ASCII and the text between them is ignored, so that text may be in any code page. Files that were joined
    /// can have a byte order mark before each block, which would hide the block from the parser.
    /// </summary>
    public static string ReadPem(string path)
    {
        var bytes = File.ReadAllBytes(path);
        return Encoding.GetEncoding(EncodingOf(bytes).CodePage).GetString(bytes).Replace('\uFEFF', '\n').Replace('\u001A', '\n');
    }

    /// <summary>The text, without byte order marks and without the end-of-file character that <c>copy</c> on Windows appends.</summary>
    /// <param name="bytes">The content of the file.</param>
    /// <param name="name">Its name, for the error message.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the file is not Unicode text.</exception>
    public static string Decode(ReadOnlySpan<byte> bytes, string name)
    {
        var encoding = EncodingOf(bytes);
        try
        {
            return encoding.GetString(bytes).TrimStart('\uFEFF').TrimEnd('\u001A');
        }
        catch (DecoderFallbackException error)
        {
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"The file '{name}' is not valid {encoding.WebName.ToUpperInvariant()} at byte {error.Index}. Save it as UTF-8.", error);
        }
    }

    /// <summary>These files begin with an ASCII character, so zero bytes reveal the encoding of one without a mark.</summary>
    public static Encoding EncodingOf(ReadOnlySpan<byte> bytes) => bytes switch
    {
        [0xFF, 0xFE, 0, 0, ..] or [_, 0, 0, 0, ..] => new UTF32Encoding(bigEndian: false, false, throwOnInvalidCharacters: true),
        [0, 0, ..] => new UTF32Encoding(bigEndian: true, false, throwOnInvalidCharacters: true),
        [0xFF, 0xFE, ..] or [_, 0, ..] => new UnicodeEncoding(bigEndian: false, false, throwOnInvalidBytes: true),
        [0xFE, 0xFF, ..] or [0, _, ..] => new UnicodeEncoding(bigEndian: true, false, throwOnInvalidBytes: true),
        _ => new UTF8Encoding(false, throwOnInvalidBytes: true),
    };
}

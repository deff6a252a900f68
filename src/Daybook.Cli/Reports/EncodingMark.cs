using System.Text;
using System.Text.Json;

namespace Daybook.Cli.Reports;

/// <summary>
/// A member with a known value in a line of JSON. Windows PowerShell decodes a program's output in the console's code page before it
/// saves it. The result is valid Unicode with the wrong letters, and only a changed mark reveals that to the import.
/// </summary>
internal static class EncodingMark
{
    public const string Name = "utf8";

    public const string Remedy = "Export again with --to FILE, and save the file only as UTF-8.";

    private const string Value = "✓";

    /// <summary>Marks a JSON object if the shell may change it on its way from <paramref name="output"/> to a file.</summary>
    public static string AddTo(string line, TextWriter output) =>
        !Ascii.IsValid(line) && MayBeConverted(output) ? $"{line[..^1]},\"{Name}\":\"{Value}\"}}" : line;

    /// <param name="json">A reader at the value of the mark.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the value has changed.</exception>
    public static void Check(ref Utf8JsonReader json)
    {
        if (json.TokenType == JsonTokenType.String && !json.ValueTextEquals(Value))
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"The characters outside ASCII were changed after the export, as '>' does in Windows PowerShell. {Remedy}");
    }

    private static bool MayBeConverted(TextWriter output) => LineWriter.Unwrap(output) == Console.Out && Console.IsOutputRedirected
        && (OperatingSystem.IsWindows() || Console.OutputEncoding.CodePage != Encoding.UTF8.CodePage);
}

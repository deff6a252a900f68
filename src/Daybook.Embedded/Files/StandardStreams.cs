using System.Text;

namespace Daybook.Files;

/// <summary>Sets up the console of a command-line program. By default, .NET writes in the console's code page, and replaces every
/// character that it lacks.</summary>
internal static class StandardStreams
{
    private const int BufferChars = 16 * 1024;

    /// <summary>Writes UTF-8 to files and pipes, and uses the Unicode functions of a Windows console. Call it before any output.</summary>
    public static void UseUnicode()
    {
        // Any encoding other than UTF-16 would change the console's code page, which the shell keeps after this program ends.
        if (OperatingSystem.IsWindows() && !(Console.IsOutputRedirected && Console.IsErrorRedirected))
            Console.OutputEncoding = Encoding.Unicode;
        if (OperatingSystem.IsWindows() && !Console.IsInputRedirected)
            Console.InputEncoding = Encoding.Unicode;
        if (Console.IsOutputRedirected)
            Console.SetOut(InUtf8(Console.OpenStandardOutput()));
        if (Console.IsErrorRedirected)
            Console.SetError(InUtf8(Console.OpenStandardError()));
    }

    private static StreamWriter InUtf8(Stream stream) =>
        new(stream, new UTF8Encoding(encoderShouldEmitUTF8Identifier: false), BufferChars) { AutoFlush = true };
}

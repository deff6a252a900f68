using System.Globalization;
using Daybook.Files;

namespace Daybook.Cli.Books;

/// <summary>The keys of encrypted places, from the environment or from a file that it names. Each is <c>ID:BASE64</c>; spaces,
/// commas or new lines divide them.</summary>
internal static class UnderKeys
{
    public const string Variable = "DAYBOOK_UNDER_KEYS";

    private static readonly char[] s_dividers = [' ', ',', '\r', '\n', '\t'];

    /// <param name="place">What they are for.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: there are none,
    /// or they cannot be understood.</exception>
    public static KeyRing Read(string place)
    {
        if (Environment.GetEnvironmentVariable(Variable) is not { Length: > 0 } value)
            throw Invalid($"'{place}' is encrypted. Set {Variable} to its keys, as ID:BASE64, or to the name of a file that has them.");
        var isFile = !value.Contains(':', StringComparison.Ordinal) || value is [_, ':', '\\', ..] || File.Exists(value);
        return Parse(isFile ? ReadFile(value) : value);
    }

    /// <summary>Reads keys as they are written.</summary>
    internal static KeyRing Parse(string text)
    {
        var keys = text.Split(s_dividers, StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        return new KeyRing(Array.ConvertAll(keys, KeyOf));
    }

    private static string ReadFile(string path) => File.Exists(path)
        ? TextFile.Read(path)
        : throw Invalid($"{Variable} names the file '{path}', which does not exist. Specify a file that has the keys, or pass them as " +
            "ID:BASE64.");

    private static EncryptionKey KeyOf(string text)
    {
        var at = text.IndexOf(':', StringComparison.Ordinal);
        var bytes = new byte[text.Length];
        return at > 0 && int.TryParse(text[..at], NumberStyles.None, CultureInfo.InvariantCulture, out var id)
            && Convert.TryFromBase64String(text[(at + 1)..], bytes, out var length)
            ? new EncryptionKey(id, bytes.AsMemory(0, length))
            : throw Invalid($"A key in {Variable} is not written as ID:BASE64, such as 1:q83vEjRWeJA…, with a whole number as its id.");
    }

    private static DaybookException Invalid(string message) => new(ErrorCode.InvalidArgument, message);
}

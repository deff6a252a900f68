namespace Daybook.Files;

/// <summary>Reads the arguments that <c>@FILE</c> stands for on a command line. Lines that begin with <c>#</c> are comments.</summary>
/// <param name="split">Splits a line into arguments.</param>
internal sealed class ResponseFile(Func<string, IEnumerable<string>> split)
{
    private const int MaxDepth = 16;

    /// <summary>Has the signature that System.CommandLine needs, whose own reader replaces invalid bytes silently.</summary>
    public bool TryRead(string path, out IReadOnlyList<string>? arguments, out string? error)
    {
        try
        {
            (arguments, error) = (Read(path, 0), null);
        }
        catch (Exception e) when (e is DaybookException or IOException or UnauthorizedAccessException or ArgumentException)
        {
            (arguments, error) = (null, $"@{path} cannot be used: {e.Message}");
        }
        return error is null;
    }

    private List<string> Read(string path, int depth) => depth > MaxDepth
        ? throw new DaybookException(ErrorCode.InvalidArgument, $"The file '{path}' includes itself, or is nested too deeply.")
        : [.. TextFile.Read(path).Split(['\r', '\n'], StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)
            .Where(line => line[0] != '#').SelectMany(split)
            .SelectMany(argument => argument is ['@', _, ..] ? Read(argument[1..], depth + 1) : [argument])];
}

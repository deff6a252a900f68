namespace Daybook.Compatibility.Tests.Pinned;

/// <summary>The lists of commands and routes in <c>tests/Releases/*/api</c>.</summary>
internal static class ReleasedLists
{
    /// <summary>Ends the line of an option or argument that callers must give. The text before the last space is its command.</summary>
    public const string Required = " !";

    /// <summary>Fails if a release has a line that is missing now. Writes today's list when record-api.sh asks for it.</summary>
    public static void ExpectKept(string file, IEnumerable<string> lines)
    {
        string[] current = [.. lines.Distinct().Order(StringComparer.Ordinal)];
        if (Environment.GetEnvironmentVariable("DAYBOOK_RECORD_API") is { Length: > 0 } folder)
            File.WriteAllLines(Path.Combine(folder, file), current);
        var lists = Directory.EnumerateDirectories(Checkout.PathOf("tests", "Releases"))
            .Select(release => (Release: Path.GetFileName(release), Path: Path.Combine(release, "api", file)))
            .Where(list => File.Exists(list.Path)).ToList();
        Assert.True(lists.Count > 0, $"No release has a list {file}.");
        var breaks = lists.SelectMany(list => Breaks(File.ReadAllLines(list.Path), current).Select(line => $"{list.Release}: {line}"));
        Assert.True(!breaks.Any(),
            $"Scripts and clients written for a release must keep working. Restore these:\n  {string.Join("\n  ", breaks)}");
    }

    public static IEnumerable<string> Breaks(string[] released, string[] current) =>
    [
        .. released.Select(Plain).Except(current.Select(Plain)).Select(line => $"gone: {line}"),
        .. from line in current.Except(released)
           where line.EndsWith(Required, StringComparison.Ordinal)
           let part = Plain(line)
           where released.Contains(part[..part.LastIndexOf(' ')])
           select $"now required: {part}",
    ];

    private static string Plain(string line) => line.EndsWith(Required, StringComparison.Ordinal) ? line[..^Required.Length] : line;
}

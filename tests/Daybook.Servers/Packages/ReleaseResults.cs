namespace Daybook.Servers.Packages;

/// <summary>
/// What programs printed when they ran on a release's own packages. A file in <c>tests/Releases/NAME</c> has a section for each program.
/// </summary>
/// <param name="release">The release.</param>
/// <param name="file">The name of the file.</param>
public sealed class ReleaseResults(Release release, string file)
{
    private const string Heading = "== ";
    private static readonly Lock s_lock = new();

    private readonly string _path = Checkout.PathOf("tests", "Releases", release.Name, file);

    private string NotRecorded => $"{_path} has no results for it. Run this test with DAYBOOK_RECORD=1, and commit the file.";

    /// <summary>Whether the file lacks a program, and <c>DAYBOOK_RECORD=1</c> asks to add it. Existing sections never change.</summary>
    public bool MustRecord(string program) => Environment.GetEnvironmentVariable("DAYBOOK_RECORD") == "1" && !Read().ContainsKey(program);

    /// <summary>Adds the lines that a program gave on the release's packages.</summary>
    public void Record(string program, IEnumerable<string> results)
    {
        lock (s_lock)
        {
            var all = Read();
            all.Add(program, [.. results]);
            Directory.CreateDirectory(Path.GetDirectoryName(_path)!);
            File.WriteAllLines(_path, all.SelectMany(section => section.Value.Prepend(Heading + section.Key)));
        }
    }

    /// <summary>Compares the lines that a program gives today with the recorded ones, after the <see cref="KnownChange"/>s.</summary>
    public IReadOnlyList<string> DifferencesTo(string program, IReadOnlyList<string> results)
    {
        ArgumentNullException.ThrowIfNull(results);
        if (!Read().TryGetValue(program, out var expected))
            return [NotRecorded];
        foreach (var change in KnownChange.All.Where(change => change.Release == release.Name && change.Program == program))
        {
            if (expected.IndexOf(change.Was) is not (>= 0 and var line))
                return [$"The known change of '{change.Was}' names no recorded line."];
            expected[line] = change.Is;
        }
        return
        [
            .. from line in Enumerable.Range(0, Math.Max(expected.Count, results.Count))
               let pair = (Was: expected.ElementAtOrDefault(line), Is: results.ElementAtOrDefault(line))
               where pair.Was != pair.Is
               select $"was '{pair.Was}', is '{pair.Is}'",
        ];
    }

    private SortedDictionary<string, List<string>> Read()
    {
        SortedDictionary<string, List<string>> sections = new(StringComparer.Ordinal);
        List<string> section = [];
        lock (s_lock)
        {
            foreach (var line in File.Exists(_path) ? File.ReadAllLines(_path) : [])
            {
                if (line.StartsWith(Heading, StringComparison.Ordinal))
                    sections[line[Heading.Length..]] = section = [];
                else
                    section.Add(line);
            }
        }
        return sections;
    }
}

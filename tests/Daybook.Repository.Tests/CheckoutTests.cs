using System.Text.RegularExpressions;
using Daybook.Servers.Processes;

namespace Daybook.Repository.Tests;

/// <summary>A clone on Windows or macOS has the same files and bytes as one on Linux.</summary>
[Integration]
public sealed partial class CheckoutTests
{
    /// <summary>Git for Windows stops at 259 characters, including the folder of the clone.</summary>
    private const int MaxPathLength = 120;

    [SkippableFact]
    public async Task Git_converts_no_line_ends_whatever_its_settings() => Repository.ExpectNone(
        (await ListAsync("--eol")).Where(file => !KeepsBytes().IsMatch(file)),
        "Save these files with LF, or mark them '-text' in .gitattributes if they must keep CRLF.");

    [SkippableFact]
    public async Task No_file_is_a_link() => Repository.ExpectNone(
        (await ListAsync("--stage")).Where(file => !file.StartsWith("100", StringComparison.Ordinal)),
        "Git for Windows checks out a symbolic link as a text file. Refer to its target from the project instead.");

    [SkippableFact]
    public async Task Paths_are_valid_on_every_system() => Repository.ExpectNone(
        Unportable(await ListAsync("--cached")),
        $"Rename these. Use at most {MaxPathLength} ASCII characters, no name that Windows reserves, and one case for each name.");

    [Theory]
    [InlineData("src/Aux.cs")]
    [InlineData("src/com1/a.cs")]
    [InlineData("src/a./b.cs")]
    [InlineData("src/12:00.txt")]
    [InlineData("SRC/b.cs")]
    public void The_search_finds(string path) => Assert.Single(Unportable(["src/Console.cs", path]));

    private static IEnumerable<string> Unportable(string[] files) => files
        .SelectMany(file => file.Index().Where(c => c.Item == '/').Select(slash => file[..slash.Index]).Append(file)).Distinct()
        .GroupBy(path => path, StringComparer.OrdinalIgnoreCase)
        .Where(spellings => spellings.Count() > 1 || spellings.Key.Length > MaxPathLength || BadName().IsMatch(spellings.Key))
        .Select(spellings => string.Join(" and ", spellings));

    private static async Task<string[]> ListAsync(string option)
    {
        Skip.IfNot(Path.Exists(Path.Combine(Repository.Root, ".git")), "These sources are not a Git clone.");
        var listed = (await Tool.RunAsync("git", ["-C", Repository.Root, "ls-files", "-z", option])).Succeeded();
        Assert.NotEmpty(listed);
        return listed.Split('\0', StringSplitOptions.RemoveEmptyEntries);
    }

    [GeneratedRegex(@" attr/-text|^i/(lf|none|-text) .* attr/text=auto eol=lf")]
    private static partial Regex KeepsBytes();

    [GeneratedRegex(@"[^ -~]|[<>:""\\|?*]|[. ]$|(^|/)(CON|PRN|AUX|NUL|COM\d|LPT\d)(\.[^/]*)?$", RegexOptions.IgnoreCase)]
    private static partial Regex BadName();
}

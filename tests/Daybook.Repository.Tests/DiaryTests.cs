using System.Text.RegularExpressions;

namespace Daybook.Repository.Tests;

/// <summary>Documentation states the present: dates and commit hashes appear only in code and examples.</summary>
public sealed partial class DiaryTests
{
    /// <summary>The page with the table that maps releases to commits.</summary>
    private const string Releases = "docs/deploy/upgrading.md";

    private static readonly string[] Folders = ["docs", "src", "samples", "benchmarks"];

    [Fact]
    public void Pages_name_no_dates_or_commits() =>
        Repository.ExpectNone(
            from page in Folders.SelectMany(folder => Repository.Files(folder, ".md")).Prepend("README.md")
            from finding in Findings(page, Repository.Read(page))
            select $"{page}: {finding}",
            $"Describe the product as it is, and leave its history to git. Call a release by its version, which {Releases} maps to " +
            "a commit. Put an example date in backticks.");

    [Theory]
    [InlineData("docs/a.md", "On 2031-04-05 it took 17 minutes.", "2031-04-05")]
    [InlineData("docs/a.md", "In April\n2031 the tests passed.", "April\n2031")]
    [InlineData("docs/a.md", "As of April 5, 2031.", "April 5, 2031")]
    [InlineData("docs/a.md", "| `append` | slower on 12ab34c |", "12ab34c")]
    [InlineData("docs/a.md", "Since `12ab34cd`, `append` is faster than on 56ef78a.", "12ab34cd 56ef78a")]
    [InlineData("docs/a.md", "```\ncode\n```\nMeasured on 12ab34c.\n```\ncode\n```", "12ab34c")]
    [InlineData(Releases, "| 0.1.0 | 12ab34c |\n\nFixed in 56ef78a.", "56ef78a")]
    public void Diary_line_is_found(string page, string text, string expected) =>
        Assert.Equal(expected, string.Join(' ', Findings(page, text)));

    [Theory]
    [InlineData("- A list:\n  ```\n  2031-04-05 12ab34c\n  ```")]
    [InlineData("Pass `--since 2031-04-05`, or the id 0b9f3a52-7c1e-4f0a-9d55-3f6d1b1f7a10.")]
    [InlineData("[The source](https://example.org/blob/12ab34c/file) defaced 4000000 entries.")]
    public void Example_is_not_a_diary_line(string text) => Assert.Empty(Findings("docs/a.md", text));

    private static IEnumerable<string> Findings(string page, string text)
    {
        var prose = Example().Replace(page == Releases ? TableRow().Replace(text, "") : text, " ${hash} ");
        return DateOrHash().Matches(prose).Select(match => match.Value);
    }

    /// <summary>A code block, inline code or the address of a link. A hash that is alone in backticks is no example.</summary>
    [GeneratedRegex(@"^ *(?<fence>```|~~~).*?^ *\k<fence>|`(?:(?<hash>[0-9a-f]{7,40})|[^`]*)`|\]\([^)\s]*\)",
        RegexOptions.Singleline | RegexOptions.Multiline)]
    private static partial Regex Example();

    [GeneratedRegex(@"^\|.*", RegexOptions.Multiline)]
    private static partial Regex TableRow();

    /// <summary>A hash has both a letter and a digit, which tells it from words and numbers, and is not part of a GUID.</summary>
    [GeneratedRegex(@"\b20\d\d-\d\d-\d\d\b"
        + @"|\b(?:January|February|March|April|May|June|July|August|September|October|November|December)\s(?:\d\d?,\s)?20\d\d\b"
        + @"|(?<![\w-])(?=\d*[a-f])(?=[a-f]*\d)[0-9a-f]{7,40}(?![\w-])")]
    private static partial Regex DateOrHash();
}

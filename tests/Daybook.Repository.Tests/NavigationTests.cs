using System.Text.RegularExpressions;

namespace Daybook.Repository.Tests;

/// <summary>A reader can reach every page: on the site through <c>toc.yml</c>, and in the repository through index pages.</summary>
public sealed partial class NavigationTests
{
    /// <summary>The front page, and the pointers at addresses that releases print.</summary>
    private static readonly string[] s_unlisted = ["docs/index.md"];

    private static IEnumerable<string> Navigation => Repository.Files("docs", "toc.yml").SelectMany(toc => Targets(toc, Entry()));

    [Fact]
    public void Every_page_is_in_the_navigation() => Repository.ExpectNone(
        Repository.Files("docs", ".md").Except(s_unlisted).Except(Navigation), "Add these pages to the toc.yml of their section.");

    [Fact]
    public void Every_entry_of_the_navigation_exists() => Repository.ExpectNone(
        Navigation.Except(Repository.Files("", ".md")), "A toc.yml in docs names these pages, but they do not exist.");

    [Fact]
    public void Every_page_is_on_an_index_page()
    {
        string[] indexes = ["docs/index.md", "docs/errors.md", .. Repository.Files("docs", "README.md")];
        Repository.ExpectNone(
            Repository.Files("docs", ".md").Except(s_unlisted).Except(indexes.SelectMany(index => Targets(index, Link()))),
            "Add these pages to the README.md of their folder.");
    }

    private static IEnumerable<string> Targets(string file, Regex pattern) =>
        from Match match in pattern.Matches(Repository.Read(file))
        let path = Path.Combine(Repository.Root, Path.GetDirectoryName(file)!, match.Groups[1].Value)
        select Path.GetRelativePath(Repository.Root, path).Replace('\\', '/');

    [GeneratedRegex(@"[hH]ref: (\S+\.md)")]
    private static partial Regex Entry();

    [GeneratedRegex(@"\]\(([^)\s:]+\.md)\)")]
    private static partial Regex Link();
}

using System.Reflection;
using System.Text.RegularExpressions;

namespace Daybook.Repository.Tests;

public sealed partial class DocumentationTests
{
    private static IEnumerable<string> Pages =>
        ["README.md", .. Repository.Files("docs", ".md"), .. Repository.Files("samples", ".md"), .. Repository.Files("benchmarks", ".md")];

    [Fact]
    public void Links_lead_somewhere()
    {
        Repository.ExpectNone(
            from page in Repository.Files("", ".md")
            from Match link in Link().Matches(WithoutCode(Repository.Read(page)))
            let target = link.Groups[1].Value
            where !target.Contains("://", StringComparison.Ordinal) && !target.StartsWith("mailto:", StringComparison.Ordinal)
            where !Resolves(page, target)
            select $"{page}: {target}",
            "These links lead nowhere: name an existing file (not a folder), relative to the page, and an existing heading.");
    }

    [Theory]
    [InlineData("docs/missing.md")]
    [InlineData("docs/index.md#missing")]
    [InlineData("#missing")]
    [InlineData("docs/start")]
    public void Broken_link_is_found(string target) => Assert.False(Resolves("README.md", target));

    [Fact]
    public void Pages_that_the_sources_name_exist() => Repository.ExpectNone(
        from file in Repository.Files("src", ".cs")
        from Match address in Address().Matches(Repository.Read(file))
        where !Resolves("README.md", address.Value)
        select $"{file}: {address.Value}",
        "These messages or comments name a page or heading that does not exist.");

    [Fact]
    public void Links_of_package_readmes_can_be_rewritten_for_a_feed() => Repository.ExpectNone(
        from page in Repository.Files("src", "README.md")
        from Match link in Link().Matches(Repository.Read(page))
        where !Regex.IsMatch(link.Groups[1].Value, @"^(#|[a-z]+:|\.\./\.\./)")
        select $"{page}: {link.Groups[1].Value}",
        "Start these links with ../../, because packing takes the rest as a path from the root of the repository.");

    [Fact]
    public void Package_readmes_have_no_backslash() => Repository.ExpectNone(
        Repository.Files("src", "README.md").Append("README.md")
            .Where(page => Repository.Read(page).Contains('\\', StringComparison.Ordinal)),
        "Write these pages without backslashes. MSBuild turns them into slashes when it packs a README.");

    /// <summary><c>HelpLinkTests</c> checks the anchor of each analyzer rule.</summary>
    [Theory]
    [InlineData("docs/analyzers.md")]
    public void Address_that_a_release_prints_still_works(string address) => Assert.True(Resolves("README.md", address), address);

    [Fact]
    public void Types_that_the_pages_name_exist()
    {
        var known = KnownNames();
        Repository.ExpectNone(
            from page in Pages
            from Match name in QualifiedName().Matches(Repository.Read(page))
            where !known.Contains(name.Groups[1].Value)
            select $"{page}: {name.Groups[1].Value}",
            "These names in backticks are no type, namespace, member or project. Correct the page, or what the name was taken from.");
    }

    [Fact]
    public void Commands_name_projects_that_exist()
    {
        Repository.ExpectNone(
            from page in Pages.Concat(Repository.Files("src", ".md"))
            from Match path in Project().Matches(Repository.Read(page))
            where !Path.Exists(Path.Combine(Repository.Root, path.Value))
            select $"{page}: {path.Value}",
            "No project, solution or folder has this path. Correct the command of the page.");
    }

    private static bool Resolves(string page, string target)
    {
        var parts = target.Split('#', 2);
        var folder = Path.GetDirectoryName(Path.Combine(Repository.Root, page))!;
        var path = parts[0].Length == 0 ? Path.Combine(Repository.Root, page)
            : Path.GetFullPath(Path.Combine(folder, Uri.UnescapeDataString(parts[0])));
        return File.Exists(path)
            && (parts.Length == 1 || !path.EndsWith(".md", StringComparison.Ordinal) || Headings(path).Contains(parts[1]));
    }

    private static IEnumerable<string> Headings(string page) => WithoutCode(File.ReadAllText(page)).Split('\n')
        .Where(line => line.StartsWith('#'))
        .Select(line => NotInAnchor().Replace(line.TrimStart('#').Trim().ToLowerInvariant(), "").Replace(' ', '-'));

    private static string WithoutCode(string page) => CodeBlock().Replace(page, "");

    private static HashSet<string> KnownNames()
    {
        var names = Repository.Projects.Select(p => Path.GetFileNameWithoutExtension(p)).ToHashSet();
        foreach (var type in Assemblies.All.SelectMany(a => a.GetTypes()).Where(t => t.FullName is not null))
        {
            var name = type.FullName!.Split('`')[0].Replace('+', '.');
            names.Add(name);
            names.UnionWith(type.GetMembers(BindingFlags.Public | BindingFlags.Instance | BindingFlags.Static)
                .Select(m => $"{name}.{m.Name}"));
            for (var space = type.Namespace; space?.Contains('.', StringComparison.Ordinal) == true; space =
                space[..space.LastIndexOf('.')])
                names.Add(space);
        }
        return names;
    }

    /// <summary>What a command of .NET works on, as a path from the root of the repository.</summary>
    [GeneratedRegex(@"(?<=^(\$ )?dotnet .*)\b((src|samples|tests|benchmarks)/[\w./]*\w|\w+\.sln)\b", RegexOptions.Multiline)]
    private static partial Regex Project();

    [GeneratedRegex(@"\]\(([^)\s]+)\)")]
    private static partial Regex Link();

    [GeneratedRegex(@"(?<![\w/])docs/[\w/-]+\.md(#[\w-]+)?")]
    private static partial Regex Address();

    [GeneratedRegex(@"`(Daybook\.[A-Za-z0-9_.]*[A-Za-z0-9_])(?:<[^`]*>)?(?:\([^`]*\))?`")]
    private static partial Regex QualifiedName();

    [GeneratedRegex(@"[^\p{L}\p{N} _-]")]
    private static partial Regex NotInAnchor();

    [GeneratedRegex(@"^(```|~~~).*?^\1", RegexOptions.Singleline | RegexOptions.Multiline)]
    private static partial Regex CodeBlock();
}

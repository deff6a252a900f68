using System.IO.Compression;
using System.Reflection;
using System.Text.RegularExpressions;
using Daybook.Servers;
using Daybook.Servers.Packages;
using Daybook.Servers.Processes;

namespace Daybook.Repository.Tests;

/// <summary>The README in a package has no relative links, and is otherwise unchanged.</summary>
[Soak]
public sealed partial class PackageReadmeTests
{
    private const string Address = "https://example.org/daybook";

    [Theory]
    [InlineData("Daybook.Core", "README.md", Address)]
    [InlineData("Daybook.Marten", "src/Daybook.Marten/README.md", Address + ".git")]
    [InlineData("Daybook.ZooKeeper", "src/Daybook.ZooKeeper/README.md", "")]
    public async Task Links_lead_to_the_repository_or_become_paths(string project, string readme, string repository)
    {
        var source = Repository.Read(readme);
        var expected = RelativeLink().Replace(source, link =>
        {
            var (text, target) = (link.Groups[1].Value, link.Groups[2].Value);
            var address = new Uri(new Uri($"{Address}/blob/revision/{readme}"), target).AbsoluteUri;
            return repository.Length > 0 ? $"[{text}]({address})" : $"{text} (`{address.Split("/revision/")[1]}`)";
        });

        Assert.NotEqual(source, expected);
        Assert.Equal(expected.Trim(), (await PackedReadmeAsync(project, repository)).Trim());
    }

    /// <summary>Keeps the intermediate files apart, because other tests pack the same projects.</summary>
    private static async Task<string> PackedReadmeAsync(string project, string repository)
    {
        using var folder = new TemporaryFolder();
        using var limit = new CancellationTokenSource(5 * Wait.Limit);
        var configuration = typeof(PackageReadmeTests).Assembly.GetCustomAttribute<AssemblyConfigurationAttribute>()!.Configuration;
        (await Tool.RunAsync("dotnet",
        [
            "pack", Checkout.PathOf("src", project), "--no-build", "--configuration", configuration, "--output", folder.Path,
            $"-p:RepositoryUrl={repository}", "-p:SourceRevisionId=revision", $"-p:NuspecOutputPath={folder.Path}/",
            $"-p:ReadmeCopy={folder["README.md"]}", .. PackageFolder.OneNode,
        ], limit.Token)).Succeeded();
        await ZipFile.ExtractToDirectoryAsync(folder[$"{project}.{Release.Today}.nupkg"], folder["package"], limit.Token);
        return await File.ReadAllTextAsync(folder["package/README.md"], limit.Token);
    }

    [GeneratedRegex(@"!?\[([^\[\]]+)\]\(([^#:)][^:)]*)\)")]
    private static partial Regex RelativeLink();
}

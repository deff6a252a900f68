using System.IO.Compression;
using System.Text.RegularExpressions;
using Daybook.Servers;
using Daybook.Servers.Debian;
using Daybook.Servers.Packages;

namespace Daybook.Repository.Tests.Releases;

/// <summary>The tables of releases and known changes are complete, and the cache of packages can be trusted.</summary>
public sealed class ReleaseTests
{
    private const string Templates = "Daybook.Templates";

    [Fact]
    public void Table_has_the_last_recorded_release()
    {
        var recorded = Directory.GetDirectories(Checkout.PathOf("tests", "Releases")).Select(folder => Path.GetFileName(folder));

        Assert.Equal(recorded.Where(name => Version.TryParse(name, out _)).MaxBy(Version.Parse), Release.All[^1].Name);
    }

    [Fact]
    public void Every_known_change_is_in_the_changelog()
    {
        var changelog = Regex.Replace(Repository.Read("docs/CHANGELOG.md"), @"\s+", " ");
        Repository.ExpectNone(
            KnownChange.All.Select(change => change.Documented).Where(words => !changelog.Contains(words, StringComparison.Ordinal)),
            "docs/CHANGELOG.md must tell users about each known change, in these words.");
    }

    [Fact, Soak]
    public async Task Missing_commit_is_named_with_the_remedy()
    {
        using var cache = new TemporaryFolder();
        var release = new Release("0.0.1", new string('1', 40)) { CacheRoot = cache.Path };

        var error = await Assert.ThrowsAnyAsync<MissingToolException>(() => release.PackagesAsync(Templates));

        Assert.Contains("git fetch --unshallow", error.Message, StringComparison.Ordinal);
    }

    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task Concurrent_requests_after_an_interrupted_build_share_one_new_build()
    {
        using var cache = new TemporaryFolder();
        var release = Release.All[^1] with { CacheRoot = cache.Path };
        var abandoned = Directory.CreateDirectory(cache[$"{release.Commit}/work-interrupted/feed"]).FullName;
        await File.WriteAllTextAsync(Path.Combine(abandoned, $"{Templates}.{release.Name}.nupkg"), "half a package");

        var built = await Task.WhenAll(BuildAsync(), BuildAsync());

        Assert.Single(built.Append(await BuildAsync()).Distinct());
        Assert.Empty(Directory.GetDirectories(cache[release.Commit]));
        await using var package = await ZipFile.OpenReadAsync(built[0].File);
        Assert.NotNull(package.GetEntry("content/daybook/App.1/Program.cs"));

        async Task<(string File, DateTime Written)> BuildAsync()
        {
            var file = Assert.Single(await release.PackagesAsync(Templates));
            return (file, File.GetLastWriteTimeUtc(file));
        }
    }
}

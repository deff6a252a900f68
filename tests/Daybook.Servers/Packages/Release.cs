using System.Formats.Tar;
using Daybook.Servers.Debian;
using Daybook.Servers.Processes;

namespace Daybook.Servers.Packages;

/// <summary>A released version of Daybook. Its sources and packages come from the history of the repository, and are cached.</summary>
/// <param name="Name">The version of its packages, and the name of its folder in <c>tests/Releases</c>.</param>
/// <param name="Commit">The full hash of its commit.</param>
public sealed record Release(string Name, string Commit)
{
    private static readonly string[] s_cheapBuild =
    [
        "--configuration", "Release", "-p:RunAnalyzers=false", "-p:GenerateDocumentationFile=false", "-p:IncludeSymbols=false",
        "-p:TreatWarningsAsErrors=false", "-p:NuGetAudit=false", "-p:ShouldUnsetParentConfigurationAndPlatform=false",
    ];

    /// <summary>The releases whose programs must keep working: the last one.</summary>
    public static IReadOnlyList<Release> All { get; } =
    [
        new("0.6.0", "3af7dcb524b32c467ec2acb72d68fcaa09654d64"),
    ];

    /// <summary>The version of the packages of this build.</summary>
    public static string Today { get; } = typeof(Book).Assembly.GetName().Version!.ToString(3);

    /// <summary>The folder that holds a cache for each commit. All working copies of a user share it.</summary>
    public string CacheRoot { get; init; } = Path.Combine(
        Environment.GetFolderPath(Environment.SpecialFolder.LocalApplicationData, Environment.SpecialFolderOption.Create),
        "daybook-tests", "releases");

    /// <summary>One of <see cref="All"/>.</summary>
    public static Release Named(string name) => All.Single(release => release.Name == name);

    /// <summary>The folder with the release's files. Do not change them.</summary>
    /// <exception cref="MissingToolException">The repository lacks the commit.</exception>
    public async Task<string> SourcesAsync()
    {
        var sources = Cached("sources");
        if (Directory.Exists(sources))
            return sources;
        using var alone = await FileLock.AcquireAsync(Cached("lock"));
        if (!Directory.Exists(sources))
            Directory.Move(await ExtractAsync(), sources);
        return sources;
    }

    /// <summary>The package files of some projects. Those that the cache lacks are built.</summary>
    /// <param name="projects">Names of projects in the release's <c>src</c>.</param>
    /// <exception cref="MissingToolException">The repository lacks the commit.</exception>
    public async Task<string[]> PackagesAsync(params string[] projects)
    {
        using var alone = await FileLock.AcquireAsync(Cached("lock"));
        if (projects.Where(project => !File.Exists(Cached(FileOf(project)))).ToList() is { Count: > 0 } missing)
            await PackAsync(missing);
        return [.. projects.Select(project => Cached(FileOf(project)))];
    }

    private async Task PackAsync(List<string> projects)
    {
        var work = await ExtractAsync();
        Directory.Delete(Path.Combine(work, "tests"), recursive: true); // without the API of earlier releases, the build skips that check
        var (solution, feed) = (Path.Combine(work, "Packed.slnx"), Path.Combine(work, "feed"));
        await File.WriteAllTextAsync(solution,
            $"<Solution>{string.Concat(projects.Select(project => $"<Project Path=\"src/{project}/{project}.csproj\" />"))}</Solution>");
        (await Tool.RunAsync("dotnet", ["pack", solution, $"-p:PackageOutputPath={feed}", .. s_cheapBuild, .. PackageFolder.OneNode]))
            .Succeeded();
        foreach (var file in projects.Select(FileOf))
            File.Move(Path.Combine(feed, file), Cached(file));
        Directory.Delete(work, recursive: true);
    }

    /// <summary>Fills a new work folder. Only complete results are moved out of it, so an interrupted run leaves nothing that a later one
    /// would use. The name is unique, because the build of an interrupted run may still be writing. Call it with the lock.</summary>
    private async Task<string> ExtractAsync()
    {
        var found = await Tool.RunAsync("git", ["-C", Checkout.PathOf(), "cat-file", "-e", $"{Commit}^{{commit}}"]);
        if (found.ExitCode != 0)
            throw MissingToolException.Create($"The repository lacks commit {Commit} of release {Name}. Run 'git fetch --unshallow'.");
        foreach (var abandoned in Directory.GetDirectories(Cached(""), "work-*"))
            Directory.Delete(abandoned, recursive: true);

        var work = Directory.CreateDirectory(Cached($"work-{Guid.NewGuid():N}")).FullName;
        var archive = Path.Combine(work, "sources.tar");
        (await Tool.RunAsync("git", ["-C", Checkout.PathOf(), "archive", "--output", archive, Commit])).Succeeded();
        await TarFile.ExtractToDirectoryAsync(archive, work, overwriteFiles: false);
        File.Delete(archive);
        return work;
    }

    private string FileOf(string project) => $"{project}.{Name}.nupkg";

    private string Cached(string name) => Path.Combine(Directory.CreateDirectory(Path.Combine(CacheRoot, Commit)).FullName, name);
}

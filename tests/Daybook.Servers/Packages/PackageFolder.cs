using System.Reflection;
using Daybook.Servers.Processes;

namespace Daybook.Servers.Packages;

/// <summary>
/// A folder outside of the repository, for solutions as users have them: restores take our packages from this build and all others from
/// what this machine has restored before, and put nothing into its cache.
/// </summary>
public sealed class PackageFolder : IDisposable
{
    /// <summary>A second node of MSBuild would cost more than it saves, and one that is kept for reuse would hold the output
    /// open.</summary>
    public static IReadOnlyList<string> OneNode { get; } = ["-maxCpuCount:1", "-nodeReuse:false"];

    private readonly TemporaryFolder _folder = new();

    private PackageFolder()
    {
    }

    /// <summary>Where it is.</summary>
    public string Path => _folder.Path;

    /// <summary>The path of a file or folder in it; nothing is created.</summary>
    public string this[string name] => _folder[name];

    /// <summary>Makes a folder with the packages of some projects.</summary>
    /// <param name="projects">Their names. The project of the test must refer to them, so that they are built.</param>
    public static async Task<PackageFolder> WithAsync(params string[] projects)
    {
        var made = new PackageFolder();
        made.Configure();
        if (projects is not [])
            await made.FillFeedAsync(projects);
        return made;
    }

    /// <summary>Restores the runtime packs and the ReadyToRun compiler into the machine's cache. No project of the build needs
    /// them.</summary>
    public static async Task RestoreRuntimeAsync()
    {
        using var folder = new TemporaryFolder();
        folder.Write("Runtime.csproj", """
            <Project Sdk="Microsoft.NET.Sdk.Web">
              <PropertyGroup>
                <TargetFramework>net10.0</TargetFramework>
                <SelfContained>true</SelfContained>
                <PublishReadyToRun>true</PublishReadyToRun>
              </PropertyGroup>
            </Project>
            """);
        (await Tool.RunAsync("dotnet", ["restore", folder["Runtime.csproj"], "--use-current-runtime", .. OneNode])).Succeeded();
    }

    /// <summary>Adds the packages of some projects, as a release had them.</summary>
    public async Task AddAsync(Release release, params string[] projects)
    {
        ArgumentNullException.ThrowIfNull(release);
        var feed = Directory.CreateDirectory(_folder["feed"]).FullName;
        foreach (var package in await release.PackagesAsync(projects))
            File.Copy(package, System.IO.Path.Combine(feed, System.IO.Path.GetFileName(package)));
    }

    /// <inheritdoc/>
    public void Dispose() => _folder.Dispose();

    private void Configure()
    {
        var cache = typeof(PackageFolder).Assembly.GetCustomAttributes<AssemblyMetadataAttribute>()
            .Single(data => data.Key == "PackageRoot").Value;
        _folder.Write("nuget.config", $"""
            <configuration>
              <config><add key="globalPackagesFolder" value="packages" /></config>
              <fallbackPackageFolders><clear /><add key="machine" value="{cache}" /></fallbackPackageFolders>
              <packageSources><clear /><add key="build" value="feed" /></packageSources>
            </configuration>
            """);
    }

    /// <summary>All test projects pack into one folder, one at a time. Packing is incremental, so each package is made once for a
    /// build.</summary>
    private async Task FillFeedAsync(string[] projects)
    {
        var configuration = typeof(PackageFolder).Assembly.GetCustomAttribute<AssemblyConfigurationAttribute>()!.Configuration;
        var shared = Directory.CreateDirectory(Checkout.PathOf("artifacts", "test-packages", configuration)).FullName;
        using var alone = await FileLock.AcquireAsync($"{shared}.lock");
        (await Tool.RunAsync("dotnet", ["msbuild", Checkout.PathOf("tests", "Daybook.Servers", "Packages", "Packages.proj"),
            $"-p:Packed={string.Join("+", projects)}", $"-p:Feed={shared}", $"-p:Configuration={configuration}", .. OneNode])).Succeeded();
        var feed = Directory.CreateDirectory(_folder["feed"]).FullName;
        foreach (var package in projects.Select(project => $"{project}.{Release.Today}.nupkg"))
            File.Copy(System.IO.Path.Combine(shared, package), System.IO.Path.Combine(feed, package));
    }
}

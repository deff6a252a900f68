using System.Text.RegularExpressions;
using Daybook.Servers.Processes;

namespace Daybook.Servers.Packages;

/// <summary>Solutions outside of the repository that <c>dotnet new</c> has made from the templates of this build or of a
/// release.</summary>
public sealed partial class TemplateSolution : IDisposable
{
    private const string Templates = "Daybook.Templates";

    private readonly PackageFolder _folder;

    private TemplateSolution(PackageFolder folder) => _folder = folder;

    /// <summary>The path of a file or folder; nothing is created.</summary>
    public string this[string name] => _folder[name];

    /// <summary>Makes one.</summary>
    /// <param name="packages">The projects of Daybook whose packages it needs. The project of the test must refer to them and to the
    /// templates, so that they are built.</param>
    /// <param name="template">The short name of the template.</param>
    /// <param name="name">The name of the solution.</param>
    public static async Task<TemplateSolution> NewAsync(string[] packages, string template, string name)
    {
        var solution = new TemplateSolution(await PackageFolder.WithAsync([.. packages, Templates]));
        await solution.InstallAsync(template, name);
        return solution;
    }

    /// <summary>Makes one from the template of a release, with the packages of that release.</summary>
    /// <inheritdoc cref="NewAsync"/>
    public static async Task<TemplateSolution> ReleasedAsync(Release release, string[] packages, string template, string name)
    {
        ArgumentNullException.ThrowIfNull(release);
        await release.PackagesAsync([.. packages, Templates]); // fails before there is a folder to clean up
        var solution = new TemplateSolution(await PackageFolder.WithAsync());
        await solution._folder.AddAsync(release, [.. packages, Templates]);
        await solution.InstallAsync(template, name);
        return solution;
    }

    /// <summary>Makes one from the template of a release, updates its package references to this build, and takes the upgrade steps
    /// of the changelog.</summary>
    /// <inheritdoc cref="NewAsync"/>
    public static async Task<TemplateSolution> UpgradedAsync(Release release, string[] packages, string template, string name)
    {
        ArgumentNullException.ThrowIfNull(release);
        await release.PackagesAsync(Templates);
        var solution = new TemplateSolution(await PackageFolder.WithAsync(packages));
        await solution._folder.AddAsync(release, Templates);
        await solution.InstallAsync(template, name);
        foreach (var project in Directory.GetFiles(solution[name], "*.csproj", SearchOption.AllDirectories))
            await File.WriteAllTextAsync(project, DaybookVersion().Replace(await File.ReadAllTextAsync(project), Release.Today));
        solution.Replace($"{name}/{name}/Program.cs", "// http://localhost:5000/dashboard", "else gateway.AllowAnonymous(); //");
        return solution;
    }

    /// <summary>Makes another project or solution beside the first.</summary>
    /// <param name="template">The short name of its template.</param>
    /// <param name="name">Its name.</param>
    /// <param name="options">What the template asks for.</param>
    public Task AddAsync(string template, string name, params string[] options) =>
        DotnetAsync(["new", template, "--name", name, "--output", _folder[name], .. options, .. Apart]);

    /// <summary>Runs the tests that a template has made.</summary>
    /// <returns>What they print.</returns>
    public Task<string> TestAsync(string name, params string[] options) =>
        DotnetAsync(["test", _folder[name], .. options, .. PackageFolder.OneNode]);

    /// <summary>Publishes a project, in the configuration that the tests have built already.</summary>
    public Task PublishAsync(string project, string output) =>
        DotnetAsync(["publish", _folder[project], "--configuration", "Debug", "--output", output, .. PackageFolder.OneNode]);

    /// <summary>Replaces a text that stands in a file.</summary>
    /// <exception cref="ArgumentException">It does not stand there.</exception>
    public void Replace(string file, string text, string by)
    {
        var old = File.ReadAllText(_folder[file]);
        if (!old.Contains(text, StringComparison.Ordinal))
            throw new ArgumentException($"'{text}' does not stand in '{file}'.", nameof(text));
        File.WriteAllText(_folder[file], old.Replace(text, by, StringComparison.Ordinal));
    }

    /// <inheritdoc/>
    public void Dispose() => _folder.Dispose();

    private string[] Apart => ["--debug:custom-hive", _folder["templates"]];

    private async Task InstallAsync(string template, string name)
    {
        await DotnetAsync(["new", "install", Directory.GetFiles(_folder["feed"], $"{Templates}.*.nupkg").Single(), .. Apart]);
        await AddAsync(template, name);
    }

    private static async Task<string> DotnetAsync(string[] args) => (await Tool.RunAsync("dotnet", args)).Succeeded();

    [GeneratedRegex("""(?<=Include="Daybook[\w.]*" Version=")[^"]+""")]
    private static partial Regex DaybookVersion();
}

using System.Text.Json.Nodes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace Daybook.Hosting.Tests.Tutorial;

/// <summary>A program that a page shows, compiled against the libraries of a project, in whose output folder it runs.</summary>
internal sealed class PageProgram : IDisposable
{
    private const string Tests = "Daybook.Hosting.Tests";
    private const string ConsoleProject = "Daybook.Hosting.Console";
    private const string Gateway = "Daybook.AspNetCore";
    private const string ConsoleUsings =
        "global using System; global using System.Collections.Generic; global using System.Linq; global using System.Threading.Tasks;";
    private const string WebUsings = "global using Microsoft.AspNetCore.Builder; global using Microsoft.Extensions.DependencyInjection;";

    private readonly string _project;
    private readonly string _file;

    /// <param name="source">The program.</param>
    /// <param name="packages">The only packages that it references; none for everything that these tests have. With the gateway it is a web
    /// application.</param>
    public PageProgram(string source, params string[] packages)
    {
        var isWeb = packages is [] || packages.Contains(Gateway);
        _project = isWeb ? Tests : ConsoleProject;
        _file = Path.Combine(FolderOf(_project), $"Page{Guid.NewGuid():N}.dll");
        var all = ((string)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")!).Split(Path.PathSeparator);
        var runtime = Path.GetDirectoryName(typeof(object).Assembly.Location);
        var framework = all.Where(library => Path.GetDirectoryName(library) == runtime
            || (isWeb && !library.StartsWith(AppContext.BaseDirectory, StringComparison.Ordinal)));
        var libraries = packages is [] ? all : framework.Concat(LibrariesOf(packages)).DistinctBy(library => Path.GetFileName(library));
        var compilation = CSharpCompilation.Create(
            Path.GetFileNameWithoutExtension(_file),
            new[] { ConsoleUsings, isWeb ? WebUsings : "", source }.Select(text =>
                CSharpSyntaxTree.ParseText(text, CSharpParseOptions.Default.WithLanguageVersion(LanguageVersion.Preview))),
            libraries.Select(library => MetadataReference.CreateFromFile(library)),
            new CSharpCompilationOptions(OutputKind.ConsoleApplication, nullableContextOptions: NullableContextOptions.Enable));
        var emitted = compilation.Emit(_file);
        Assert.True(emitted.Success, string.Join('\n', emitted.Diagnostics));
    }

    /// <summary>The command line that runs it.</summary>
    public IReadOnlyList<string> CommandLine =>
    [
        "exec", "--runtimeconfig", Beside("runtimeconfig.json"), "--depsfile", Beside("deps.json"), _file,
    ];

    public void Dispose() => File.Delete(_file);

    private static string FolderOf(string project) => AppContext.BaseDirectory.Replace(Tests, project, StringComparison.Ordinal);

    /// <summary>The files of packages and their dependencies, as they were restored for the console project.</summary>
    private static IEnumerable<string> LibrariesOf(string[] packages)
    {
        var folder = FolderOf(ConsoleProject);
        var restored = JsonNode.Parse(File.ReadAllText(Path.Combine(folder, $"{ConsoleProject}.deps.json")))!["targets"]!.AsObject()
            .Single().Value!.AsObject().ToDictionary(package => package.Key.Split('/')[0], package => package.Value!);
        return packages.SelectMany(FilesOf);

        IEnumerable<string> FilesOf(string package) => package == Gateway
            ? [Path.Combine(AppContext.BaseDirectory, $"{Gateway}.dll")]
            : Listed(package, "runtime").Select(file => Path.Combine(folder, Path.GetFileName(file)))
                .Concat(Listed(package, "dependencies").SelectMany(FilesOf));

        IEnumerable<string> Listed(string package, string list) =>
            restored.GetValueOrDefault(package)?[list]?.AsObject().Select(member => member.Key) ?? [];
    }

    private string Beside(string ending) => Path.Combine(FolderOf(_project), $"{_project}.{ending}");
}

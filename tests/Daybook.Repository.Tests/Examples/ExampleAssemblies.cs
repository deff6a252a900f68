using System.IO.Compression;
using System.Reflection;
using System.Runtime.Loader;
using Daybook.Servers;
using Daybook.Servers.Packages;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;

namespace Daybook.Repository.Tests.Examples;

/// <summary>The assemblies of Daybook that a program is compiled against and runs on. All others are those of these tests.</summary>
internal sealed class ExampleAssemblies
{
    private const string Analyzers = "Daybook.Analyzers.dll";
    private static readonly string[] s_notLibraries =
        ["Daybook", "Daybook.Analyzers", "Daybook.Analyzers.Internal", "Daybook.Bookie", "Daybook.Cli", "Daybook.Templates"];

    private readonly Dictionary<string, string> _files;
    private readonly List<MetadataReference> _references;
    private readonly IReadOnlyList<ISourceGenerator> _generators;

    private ExampleAssemblies(IEnumerable<string> files, IReadOnlyList<ISourceGenerator> generators)
    {
        (_files, _generators) = (files.ToDictionary(file => Path.GetFileName(file)), generators);
        var replaced = Assemblies.All.Append(typeof(ExampleAssemblies).Assembly).Select(assembly => assembly.Location).ToHashSet();
        _references =
        [
            .. PageCode.References.Where(reference => !replaced.Contains(reference.Display!)),
            .. _files.Values.Select(file => MetadataReference.CreateFromFile(file)),
        ];
    }

    internal static ExampleAssemblies Today { get; } = new(Assemblies.All.Select(assembly => assembly.Location), Generators.All);

    /// <summary>Unpacks the libraries and the source generator of a release into a folder.</summary>
    internal static async Task<ExampleAssemblies> OfAsync(Release release, TemporaryFolder folder)
    {
        var projects = Directory.GetDirectories(Path.Combine(await release.SourcesAsync(), "src")).Select(path => Path.GetFileName(path));
        foreach (var package in await release.PackagesAsync([.. projects.Except(s_notLibraries)]))
        {
            await using var zip = await ZipFile.OpenReadAsync(package);
            foreach (var entry in zip.Entries.Where(entry => entry.Name.EndsWith(".dll", StringComparison.Ordinal)))
                await entry.ExtractToFileAsync(folder[entry.Name]);
        }
        var ours = new AnalyzerFileReference(folder[Analyzers], new SeparateLoader()).GetGenerators(LanguageNames.CSharp);
        return new(Directory.GetFiles(folder.Path).Except([folder[Analyzers]]), [.. ours, .. Generators.OfJson]);
    }

    /// <summary>Uses a file instead of the assembly with the same name.</summary>
    internal ExampleAssemblies With(string file) =>
        new(_files.Where(other => other.Key != Path.GetFileName(file)).Select(other => other.Value).Append(file), _generators);

    internal Compilation Compile(string code, bool hasSilos) =>
        PageCode.Compile(code, hasSilos ? _generators.Concat(Generators.OfOrleans()) : _generators, _references);

    /// <summary>Fills the folder of a program with links to all that it needs to run.</summary>
    internal void LinkInto(TemporaryFolder binaries)
    {
        foreach (var entry in Directory.EnumerateFileSystemEntries(AppContext.BaseDirectory))
            File.CreateSymbolicLink(binaries[Path.GetFileName(entry)], _files.GetValueOrDefault(Path.GetFileName(entry), entry));
    }

    /// <summary>Today's generator has the same name, and is loaded already.</summary>
    private sealed class SeparateLoader : AssemblyLoadContext, IAnalyzerAssemblyLoader
    {
        public void AddDependencyLocation(string fullPath)
        {
        }

        public Assembly LoadFromPath(string fullPath) => LoadFromAssemblyPath(fullPath);
    }
}

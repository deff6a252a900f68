using System.Collections.Immutable;
using System.Reflection;
using System.Runtime.InteropServices;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;

namespace Daybook.Repository.Tests;

/// <summary>The source generators that an application has: ours, and that of System.Text.Json from the SDK.</summary>
internal sealed class Generators : IAnalyzerAssemblyLoader
{
    private static readonly string s_configuration = typeof(
        Generators).Assembly.GetCustomAttribute<AssemblyConfigurationAttribute>()!.Configuration;

    internal static IReadOnlyList<ISourceGenerator> OfJson { get; } = [.. In(InSdk("NETCore", "System.Text.Json.SourceGeneration"))];

    internal static IReadOnlyList<ISourceGenerator> All { get; } =
    [
        .. In(Path.Combine(Repository.Root, $"src/Daybook.Analyzers/bin/{s_configuration}/netstandard2.0/Daybook.Analyzers.dll")),
        .. OfJson,
    ];

    /// <summary>What an application with silos has in addition.</summary>
    internal static IEnumerable<ISourceGenerator> OfOrleans()
    {
        var packages = typeof(Generators).Assembly.GetCustomAttributes<AssemblyMetadataAttribute>().Single(a => a.Key == "PackageRoot");
        var path = Directory.GetFiles(Path.Combine(packages.Value!, "microsoft.orleans.codegenerator"), "Orleans.CodeGenerator.dll",
            SearchOption.AllDirectories).Order().Last();
        return In(path);
    }

    /// <summary>Those that Core itself is built with.</summary>
    internal static IEnumerable<ISourceGenerator> OfCore() =>
    [
        .. OfJson,
        .. In(InSdk("NETCore", "System.Text.RegularExpressions.Generator")),
        .. In(InSdk("NETCore", "Microsoft.Interop.LibraryImportGenerator")),
        .. In(InSdk("AspNetCore", "Microsoft.Extensions.Logging.Generators")),
    ];

    public void AddDependencyLocation(string fullPath)
    {
    }

    public Assembly LoadFromPath(string fullPath) => Assembly.LoadFrom(fullPath);

    private static ImmutableArray<ISourceGenerator> In(string path) =>
        new AnalyzerFileReference(path, new Generators()).GetGenerators(LanguageNames.CSharp);

    private static string InSdk(string pack, string assembly) => Directory.GetFiles(
        Path.Combine(RuntimeEnvironment.GetRuntimeDirectory(), $"../../../packs/Microsoft.{pack}.App.Ref"), $"{assembly}.dll",
        SearchOption.AllDirectories).Order().Last();
}

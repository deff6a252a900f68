using System.Globalization;
using System.Reflection;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.Diagnostics;

namespace Daybook.Deploys.Tests.States;

/// <summary>Runs the source generators of Daybook and System.Text.Json, as the build of a project with a model does.</summary>
internal static class ModelCompiler
{
    private static readonly AnalyzerFileReference s_daybook = Load("Daybook.Analyzers.dll");

    private static readonly ISourceGenerator[] s_generators =
    [
        .. s_daybook.GetGenerators(LanguageNames.CSharp),
        .. Load("System.Text.Json.SourceGeneration.dll").GetGenerators(LanguageNames.CSharp),
    ];

    private static readonly DiagnosticAnalyzer s_check =
        s_daybook.GetAnalyzers(LanguageNames.CSharp).Single(analyzer => analyzer.GetType().Name == "ModelAnalyzer");

    /// <returns>The error with which Daybook fails the build; null for none.</returns>
    public static string? Generate(ref Compilation compilation)
    {
        CSharpGeneratorDriver.Create(s_generators).RunGeneratorsAndUpdateCompilation(compilation, out compilation, out _);
        return compilation.WithAnalyzers([s_check]).GetAnalyzerDiagnosticsAsync().GetAwaiter().GetResult()
            .FirstOrDefault(found => found.Severity == DiagnosticSeverity.Error)?.GetMessage(CultureInfo.InvariantCulture);
    }

    private static AnalyzerFileReference Load(string file) => new(Path.Combine(AppContext.BaseDirectory, "generators", file), new Loader());

    private sealed class Loader : IAnalyzerAssemblyLoader
    {
        public void AddDependencyLocation(string fullPath)
        {
        }

        public Assembly LoadFromPath(string fullPath) => Assembly.LoadFrom(fullPath);
    }
}

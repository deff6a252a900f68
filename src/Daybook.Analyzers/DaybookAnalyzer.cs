using System.Collections.Immutable;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;

namespace Daybook.Analyzers;

/// <summary>An analyzer of code that is not generated, in a project that references Daybook.</summary>
internal abstract class DaybookAnalyzer(params DiagnosticDescriptor[] rules) : DiagnosticAnalyzer
{
    public sealed override ImmutableArray<DiagnosticDescriptor> SupportedDiagnostics { get; } = [.. rules];

    public sealed override void Initialize(AnalysisContext context)
    {
        context.EnableConcurrentExecution();
        context.ConfigureGeneratedCodeAnalysis(GeneratedCodeAnalysisFlags.None);
        context.RegisterCompilationStartAction(start =>
        {
            if (Conventions.Of(start.Compilation) is { } conventions)
                Start(start, conventions);
        });
    }

    /// <summary>Registers the actions for one compilation.</summary>
    protected abstract void Start(CompilationStartAnalysisContext start, Conventions conventions);
}

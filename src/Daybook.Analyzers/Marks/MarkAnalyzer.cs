using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;

namespace Daybook.Analyzers.Marks;

/// <summary>Reports the attributes of Daybook that have no effect where they stand.</summary>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
internal sealed class MarkAnalyzer() : DaybookAnalyzer(Rules.Ineffective)
{
    protected override void Start(CompilationStartAnalysisContext start, Conventions conventions)
    {
        var marks = new IneffectiveMarks(start.Compilation, conventions);
        start.RegisterSymbolAction(symbol => Examine(symbol, marks), SymbolKind.NamedType);
    }

    private static void Examine(SymbolAnalysisContext context, IneffectiveMarks marks)
    {
        foreach (var (mark, warning) in marks.In((INamedTypeSymbol)context.Symbol))
        {
            var place = mark.ApplicationSyntaxReference?.GetSyntax(context.CancellationToken).GetLocation();
            context.ReportDiagnostic(Diagnostic.Create(Rules.Ineffective, place ?? context.Symbol.Locations[0], warning));
        }
    }
}

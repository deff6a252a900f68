using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Diagnostics;

namespace Daybook.Analyzers.Models;

/// <summary>Reports what the source generator cannot register.</summary>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
internal sealed class ModelAnalyzer() : DaybookAnalyzer(Rules.Unusable, Rules.Unwritten, Rules.NoModel, Rules.Ineffective)
{
    protected override void Start(CompilationStartAnalysisContext start, Conventions conventions) =>
        start.RegisterSymbolAction(Examine, SymbolKind.NamedType);

    private static void Examine(SymbolAnalysisContext context)
    {
        var model = (INamedTypeSymbol)context.Symbol;
        if (!model.GetAttributes().Any(mark => mark.AttributeClass?.ToDisplayString() == ModelReader.Mark))
            return;
        var isPartial = model.DeclaringSyntaxReferences.Select(reference => reference.GetSyntax(context.CancellationToken))
            .OfType<ClassDeclarationSyntax>()
            .All(declared => declared.Modifiers.Any(SyntaxKind.PartialKeyword));
        if (!isPartial || model.ContainingType is not null || model.BaseType?.Name != "JsonSerializerContext")
        {
            context.ReportDiagnostic(Diagnostic.Create(Rules.NoModel, model.Locations[0], model.Name));
            return;
        }
        foreach (var problem in ModelReader.Read(model, context.Compilation, context.CancellationToken).Problems)
            context.ReportDiagnostic(problem);
    }
}

using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;

namespace Daybook.Analyzers.Behaviors;

/// <summary>Finds behaviors that do not declare whether they authorize.</summary>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
internal sealed class BehaviorAnalyzer() : DaybookAnalyzer(Rules.Undeclared)
{
    protected override void Start(CompilationStartAnalysisContext start, Conventions conventions)
    {
        var own = start.Compilation.GetTypeByMetadataName("Daybook.ICommandBehavior");
        var ofMediatR = start.Compilation.GetTypeByMetadataName("Daybook.MediatR.IIdentifiedCommand") is null ? null
            : start.Compilation.GetTypeByMetadataName("MediatR.IPipelineBehavior`2");
        if (own is not null)
            start.RegisterSymbolAction(symbol => Examine(symbol, [own, ofMediatR]), SymbolKind.NamedType);
    }

    private static void Examine(SymbolAnalysisContext context, INamedTypeSymbol?[] contracts)
    {
        if (context.Symbol is INamedTypeSymbol { TypeKind: TypeKind.Class, IsAbstract: false } type
            && type.AllInterfaces.Any(contract => contracts.Contains(contract.OriginalDefinition, SymbolEqualityComparer.Default))
            && !Symbols.Inherited(type).Any(each => each.Has("AuthorizesAttribute")))
            context.ReportDiagnostic(Diagnostic.Create(Rules.Undeclared, type.Locations[0], type.Name));
    }
}

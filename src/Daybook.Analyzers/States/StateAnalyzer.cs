using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;

namespace Daybook.Analyzers.States;

/// <summary>Finds members of states that can be changed, where another type or accessor spares the copies that the engine makes of such
/// states.</summary>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
internal sealed class StateAnalyzer() : DaybookAnalyzer(Rules.Copied)
{
    private static readonly HashSet<string> s_lists = ["List", "IList", "ICollection", "IEnumerable", "IReadOnlyList",
        "IReadOnlyCollection", "Collection"];

    protected override void Start(CompilationStartAnalysisContext start, Conventions conventions) =>
        start.RegisterSymbolAction(symbol => Examine(symbol, conventions), SymbolKind.Property);

    private static void Examine(SymbolAnalysisContext context, Conventions conventions)
    {
        var property = (IPropertySymbol)context.Symbol;
        if (IsStored(property) && CureOf(property) is { } cure && conventions.IsState(property.ContainingType)
            && new FoldSymbols(property.ContainingType) is not { IsPlainClass: true, IsState: true })
            context.ReportDiagnostic(
                Diagnostic.Create(Rules.Copied, property.Locations[0], property.Name, property.ContainingType.Name, cure));
    }

    /// <summary>Whether the property holds a value: one that computes it has no field, and is not stored.</summary>
    private static bool IsStored(IPropertySymbol property) =>
        property is { IsStatic: false, DeclaredAccessibility: Accessibility.Public, IsIndexer: false }
        && !property.Has("JsonIgnoreAttribute")
        && property.ContainingType.GetMembers().OfType<IFieldSymbol>()
            .Any(field => SymbolEqualityComparer.Default.Equals(field.AssociatedSymbol, property));

    private static string? CureOf(IPropertySymbol property)
    {
        if (property.SetMethod is { IsInitOnly: false, DeclaredAccessibility: Accessibility.Public })
            return "make its setter init, and return a new state from Apply";
        if (property.Type is IArrayTypeSymbol || (s_lists.Contains(property.Type.Name)
            && property.Type.ContainingNamespace.ToDisplayString().StartsWith("System.Collections", StringComparison.Ordinal)))
            return "make it an ImmutableList or ImmutableArray";
        return property.Type.SpecialType == SpecialType.System_DateTime ? "make it a DateTimeOffset" : null;
    }
}

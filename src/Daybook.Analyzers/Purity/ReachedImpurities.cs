using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;

namespace Daybook.Analyzers.Purity;

/// <summary>Follows the calls of handlers and folds through the code of the compilation.</summary>
internal static class ReachedImpurities
{
    public static void Report(IReadOnlyDictionary<ISymbol, MethodFacts> methods, CompilationAnalysisContext context)
    {
        var reported = new HashSet<Location>();
        foreach (var (root, facts) in methods.Where(pair => pair.Value.Role is not null).Select(pair => (pair.Key, pair.Value))
            .OrderBy(pair => !pair.Value.IsFold).ThenBy(pair => pair.Key.ToDisplayString(), StringComparer.Ordinal))
        {
            foreach (var (through, impurity) in From(facts, methods))
            {
                if (reported.Add(impurity.Location))
                    context.ReportDiagnostic(Diagnostic.Create(
                        Rules.Reached, impurity.Location, impurity.SeverityIn(facts), null, null, facts.Role, impurity.Name,
                        Cures.Of(impurity, (IMethodSymbol)root), through));
            }
        }
    }

    /// <summary>What a method reaches, each with the method where it stands. Static state is left out: a cache may be behind it,
    /// which changes no result.</summary>
    private static IEnumerable<(string Through, Impurity Impurity)> From(MethodFacts root,
        IReadOnlyDictionary<ISymbol, MethodFacts> methods)
    {
        var seen = new HashSet<ISymbol>(SymbolEqualityComparer.Default);
        var open = new Stack<ISymbol>(root.Calls);
        while (open.Count > 0)
        {
            var next = open.Pop();
            if (!seen.Add(next) || !methods.TryGetValue(next, out var facts) || facts.Role is not null)
                continue;
            var keepsInitialValue = root.IsFold && !facts.IsAssigned && !IsSetByBook(next);
            foreach (var impurity in facts.Impurities.Concat(keepsInitialValue ? facts.InitialValues : [])
                .Where(impurity => impurity.Rule != Rules.StaticState))
                yield return (NameOf(next), impurity);
            foreach (var call in facts.Calls)
                open.Push(call);
        }
    }

    /// <summary>The book sets the <c>Id</c> of a state to its key.</summary>
    private static bool IsSetByBook(ISymbol member) => member is IPropertySymbol { Name: "Id", SetMethod: not null }
        && Symbols.In(member.ContainingAssembly.GlobalNamespace).Any(type =>
            Symbols.Inherited(type).Contains(member.ContainingType, SymbolEqualityComparer.Default) && new FoldSymbols(type).IsState);

    private static string NameOf(ISymbol method) =>
        $"{method.ContainingType.Name}.{(method as IMethodSymbol)?.AssociatedSymbol?.Name ?? method.Name}";
}

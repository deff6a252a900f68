using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;
using Microsoft.CodeAnalysis.Operations;

namespace Daybook.Analyzers.Keys;

/// <summary>Finds keys in decisions that do not select their aggregate when another aggregate of the command has the same key.</summary>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
internal sealed class KeyAnalyzer() : DaybookAnalyzer(Rules.AmbiguousKey)
{
    protected override void Start(CompilationStartAnalysisContext start, Conventions conventions) =>
        start.RegisterOperationAction(operation => Examine(operation, conventions), OperationKind.Invocation);

    private static void Examine(OperationAnalysisContext context, Conventions conventions)
    {
        if (KeyedEmission.Of((IInvocationOperation)context.Operation) is not { } emission
            || context.ContainingSymbol is not IMethodSymbol method)
            return;
        var clashes = from handler in HandlersOf(method, conventions)
                      let all = KeyedState.Of(handler, conventions)
                      from meant in emission.MeantAmong(all)
                      from other in all
                      where !SymbolEqualityComparer.Default.Equals(meant.State, other.State) && meant.CanCollideWith(other)
                          && !emission.Selects(meant, other)
                      select (Meant: meant.State.Name, Other: other.State.Name);
        if (clashes.ToList() is not { Count: > 0 } found)
            return;
        var states = found.SelectMany(clash => new[] { clash.Meant, clash.Other }).Distinct();
        context.ReportDiagnostic(Diagnostic.Create(Rules.AmbiguousKey, emission.Key.Syntax.GetLocation(), emission.Key.Syntax.ToString(),
            string.Join(" or the ", states), found.TrueForAll(clash => clash.Meant == found[0].Meant) ? found[0].Meant : "TState"));
    }

    /// <summary>A handler itself; for any other method, the handlers in its class whose command it takes.</summary>
    private static IEnumerable<IMethodSymbol> HandlersOf(IMethodSymbol method, Conventions conventions) =>
        conventions.IsHandler(method) ? [method] : method.ContainingType.GetMembers("Handle").OfType<IMethodSymbol>().Where(handler =>
            conventions.IsHandler(handler)
            && method.Parameters.Any(parameter => SymbolEqualityComparer.Default.Equals(parameter.Type, handler.Parameters[0].Type)));
}

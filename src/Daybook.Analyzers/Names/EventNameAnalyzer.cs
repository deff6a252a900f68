using System.Collections.Immutable;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;
using Microsoft.CodeAnalysis.Operations;

namespace Daybook.Analyzers.Names;

/// <summary>Finds events without a stable name where a decision emits them and where a state folds them.</summary>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
internal sealed class EventNameAnalyzer() : DaybookAnalyzer(Rules.Unnamed)
{
    /// <summary>The property of a diagnostic that holds the proposed name.</summary>
    public const string Name = nameof(Name);

    protected override void Start(CompilationStartAnalysisContext start, Conventions conventions)
    {
        start.RegisterOperationAction(operation => Emitted(operation, conventions), OperationKind.Invocation);
        start.RegisterSymbolAction(symbol => Folded(symbol, conventions), SymbolKind.Method);
    }

    private static void Emitted(OperationAnalysisContext context, Conventions conventions)
    {
        var call = (IInvocationOperation)context.Operation;
        if (call.TargetMethod is not { Name: "Emit" or "And",
            ContainingType: { Name: "Decision" or "DecisionTarget", ContainingNamespace.Name: "Daybook" } })
            return;
        if (call.Arguments.FirstOrDefault(argument => argument.Parameter?.Name == "event")?.Value is not { } given)
            return;
        var value = given is IConversionOperation { IsImplicit: true } conversion ? conversion.Operand : given;
        if (value.Type is { } type && conventions.LacksName(type))
            context.ReportDiagnostic(Of(type, value.Syntax.GetLocation(), conventions));
    }

    private static void Folded(SymbolAnalysisContext context, Conventions conventions)
    {
        var method = (IMethodSymbol)context.Symbol;
        if (conventions.IsFold(method) && FoldSymbols.EventOf(method) is var @event && conventions.LacksName(@event.Type))
            context.ReportDiagnostic(Of(@event.Type, @event.Locations[0], conventions));
    }

    private static Diagnostic Of(ITypeSymbol type, Location location, Conventions conventions)
    {
        var name = EventNames.For(type, conventions);
        return Diagnostic.Create(Rules.Unnamed, location, ImmutableDictionary<string, string?>.Empty.Add(Name, name), type.Name, name);
    }
}

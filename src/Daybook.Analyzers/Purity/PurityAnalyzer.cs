using System.Collections.Concurrent;
using System.Collections.Immutable;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;
using Microsoft.CodeAnalysis.Operations;

namespace Daybook.Analyzers.Purity;

/// <summary>Finds handlers and folds that use more than their arguments, directly or in what they call.</summary>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
internal sealed class PurityAnalyzer() : DaybookAnalyzer(Rules.Clock, Rules.Random, Rules.Outside, Rules.StaticState, Rules.Reached)
{
    /// <summary>The property of a diagnostic that holds the expression on the context of the command.</summary>
    public const string Cure = nameof(Cure);

    private static readonly OperationKind[] s_kinds =
    [
        OperationKind.Invocation, OperationKind.PropertyReference, OperationKind.ObjectCreation, OperationKind.MethodReference,
        OperationKind.FieldReference, OperationKind.Conversion, OperationKind.Coalesce, OperationKind.Binary,
    ];

    protected override void Start(CompilationStartAnalysisContext start, Conventions conventions)
    {
        var methods = new ConcurrentDictionary<ISymbol, MethodFacts>(SymbolEqualityComparer.Default);
        start.RegisterOperationBlockStartAction(block =>
        {
            if (block.OwningSymbol is IFieldSymbol or IPropertySymbol)
                ExamineInitializer(block, methods.GetOrAdd(block.OwningSymbol, _ => new MethodFacts(null)));
            if (block.OwningSymbol is not IMethodSymbol method)
                return;
            var facts = methods.GetOrAdd(method, _ => FactsOf(method, conventions));
            block.RegisterOperationAction(operation => Examine(operation, method, facts), s_kinds);
            block.RegisterOperationAction(
                operation => NoteAssignment(operation.Operation, methods), OperationKind.PropertyReference, OperationKind.FieldReference);
        });
        start.RegisterCompilationEndAction(end => ReachedImpurities.Report(methods, end));
    }

    private static MethodFacts FactsOf(IMethodSymbol method, Conventions conventions)
    {
        if (conventions.IsHandler(method))
            return new($"the handler of '{method.Parameters[0].Type.Name}'");
        if (!conventions.IsFold(method))
            return new(null);
        var name = $"{method.ContainingType.Name}.{method.Name}({method.Parameters[0].Type.Name})";
        var facts = new MethodFacts($"the fold '{name}'", isFold: true);
        foreach (var member in ImpurityFinder.InitializedIn(method.ContainingType))
            facts.Calls.Enqueue(member);
        return facts;
    }

    private static void NoteAssignment(IOperation reference, ConcurrentDictionary<ISymbol, MethodFacts> methods)
    {
        if (reference is IMemberReferenceOperation { Member: var member } && ImpurityFinder.IsAssigned(reference))
            methods.GetOrAdd(member.OriginalDefinition, _ => new MethodFacts(null)).IsAssigned = true;
    }

    /// <summary>A static initializer may read the configuration once, but a time that it makes must be the same on every machine.</summary>
    private static void ExamineInitializer(OperationBlockStartAnalysisContext block, MethodFacts facts) => block.RegisterOperationAction(
        context =>
        {
            var impurity = ImpurityFinder.Find(context.Operation);
            if (impurity is { IsZone: true })
                facts.Impurities.Enqueue(impurity);
            else if (impurity is not null && !block.OwningSymbol.IsStatic)
                facts.InitialValues.Enqueue(impurity);
        },
        s_kinds);

    private static void Examine(OperationAnalysisContext context, IMethodSymbol method, MethodFacts facts)
    {
        foreach (var initialized in ImpurityFinder.InitializedFor(context.Operation))
            facts.Calls.Enqueue(initialized);
        if (ImpurityFinder.Find(context.Operation) is { } impurity)
        {
            if (facts.Role is null)
                facts.Impurities.Enqueue(impurity);
            else
                context.ReportDiagnostic(Diagnostic.Create(
                    impurity.Rule, impurity.Location, impurity.SeverityIn(facts), null, PropertiesOf(impurity, method), facts.Role,
                    impurity.Name, Cures.Of(impurity, method)));
        }
        else if (ImpurityFinder.MemberOf(context.Operation) is { DeclaringSyntaxReferences.Length: > 0 } member)
        {
            facts.Calls.Enqueue(
                member is IPropertySymbol { GetMethod: { } getter } ? getter.OriginalDefinition : member.OriginalDefinition);
        }
    }

    private static ImmutableDictionary<string, string?> PropertiesOf(Impurity impurity, IMethodSymbol method) =>
        impurity.Cure is { } cure && Cures.HasContext(method) ? ImmutableDictionary<string, string?>.Empty.Add(Cure, cure)
            : ImmutableDictionary<string, string?>.Empty;
}

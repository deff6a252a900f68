using System.Collections.Concurrent;
using System.Collections.Immutable;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;

namespace Daybook.Analyzers.Purity;

/// <summary>Finds handlers and folds that use more than their arguments, directly or in what they call.</summary>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
internal sealed class PurityAnalyzer : DiagnosticAnalyzer
{
    /// <summary>The property of a diagnostic that holds the expression on the context of the command.</summary>
    public const string Cure = nameof(Cure);

    private static readonly OperationKind[] s_kinds =
    [
        OperationKind.Invocation, OperationKind.PropertyReference, OperationKind.ObjectCreation, OperationKind.MethodReference,
        OperationKind.FieldReference, OperationKind.Conversion, OperationKind.Coalesce, OperationKind.Binary,
    ];

    public override ImmutableArray<DiagnosticDescriptor> SupportedDiagnostics { get; } =
        [Rules.Clock, Rules.Random, Rules.Outside, Rules.StaticState, Rules.Reached];

    public override void Initialize(AnalysisContext context)
    {
        context.EnableConcurrentExecution();
        context.ConfigureGeneratedCodeAnalysis(GeneratedCodeAnalysisFlags.None);
        context.RegisterCompilationStartAction(Start);
    }

    private static void Start(CompilationStartAnalysisContext context)
    {
        if (Conventions.Of(context.Compilation) is not { } conventions)
            return;
        var methods = new ConcurrentDictionary<ISymbol, MethodFacts>(SymbolEqualityComparer.Default);
        context.RegisterOperationBlockStartAction(block =>
        {
            if (block.OwningSymbol is IFieldSymbol or IPropertySymbol)
                ExamineInitializer(block, methods.GetOrAdd(block.OwningSymbol, _ => new MethodFacts(null)));
            if (block.OwningSymbol is not IMethodSymbol method)
                return;
            var facts = methods.GetOrAdd(method, _ => new MethodFacts(RoleOf(method, conventions)));
            block.RegisterOperationAction(operation => Examine(operation, method, facts), s_kinds);
        });
        context.RegisterCompilationEndAction(end => ReachedImpurities.Report(methods, end));
    }

    private static string? RoleOf(IMethodSymbol method, Conventions conventions)
    {
        if (conventions.IsHandler(method))
            return $"the handler of '{method.Parameters[0].Type.Name}'";
        return conventions.IsFold(method) ? $"the fold '{method.ContainingType.Name}.{method.Name}({method.Parameters[0].Type.Name})'"
            : null;
    }

    /// <summary>An initializer may read the configuration once, but a time that it makes must be the same on every machine.</summary>
    private static void ExamineInitializer(OperationBlockStartAnalysisContext block, MethodFacts facts) => block.RegisterOperationAction(
        context =>
        {
            if (ImpurityFinder.Find(context.Operation) is { IsZone: true } impurity)
                facts.Impurities.Enqueue(impurity);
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
                    impurity.Rule, impurity.Location, PropertiesOf(impurity, method), facts.Role, impurity.Name,
                    Cures.Of(impurity, method)));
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

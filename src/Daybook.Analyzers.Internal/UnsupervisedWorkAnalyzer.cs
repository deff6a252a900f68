using System.Collections.Immutable;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;
using Microsoft.CodeAnalysis.Operations;

namespace Daybook.Analyzers.Internal;

/// <summary>Reports work that is started outside a job: a task that is dropped or stored instead of awaited, an <c>async void</c>, and a
/// periodic timer.</summary>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
public sealed class UnsupervisedWorkAnalyzer : DiagnosticAnalyzer
{
    private static readonly DiagnosticDescriptor s_rule = new(
        "DBI001", "Background work must be supervised",
        "This starts work that nobody supervises. Await it, make it a job of a JobSupervisor, or give the reason in [Unsupervised].",
        "Reliability", DiagnosticSeverity.Warning, isEnabledByDefault: true);

    /// <inheritdoc/>
    public override ImmutableArray<DiagnosticDescriptor> SupportedDiagnostics => [s_rule];

    /// <inheritdoc/>
    public override void Initialize(AnalysisContext context)
    {
        context.ConfigureGeneratedCodeAnalysis(GeneratedCodeAnalysisFlags.None);
        context.EnableConcurrentExecution();
        context.RegisterOperationAction(
            Analyze, OperationKind.Invocation, OperationKind.AnonymousFunction, OperationKind.LocalFunction, OperationKind.MethodBody);
    }

    private static void Analyze(OperationAnalysisContext context)
    {
        var startsWork = context.Operation switch
        {
            IInvocationOperation call => (StartsTask(call.TargetMethod) && IsLeftRunning(call)) || IsPeriodicTimer(call),
            IAnonymousFunctionOperation lambda => IsAsyncVoid(lambda.Symbol),
            ILocalFunctionOperation local => IsAsyncVoid(local.Symbol),
            _ => IsAsyncVoid(context.ContainingSymbol),
        };
        if (startsWork && !IsExempt(context.ContainingSymbol))
            context.ReportDiagnostic(Diagnostic.Create(s_rule, context.Operation.Syntax.GetLocation()));
    }

    private static bool IsAsyncVoid(ISymbol symbol) => symbol is IMethodSymbol { IsAsync: true, ReturnsVoid: true };

    /// <summary>A method such as <c>Dequeue</c> or <c>FromResult</c> returns a task without starting one.</summary>
    private static bool StartsTask(IMethodSymbol method) =>
        IsTask(method.MethodKind == MethodKind.DelegateInvoke ? method.ReturnType : method.OriginalDefinition.ReturnType)
        && !(IsTask(method.ContainingType) && method.Name.StartsWith("From", StringComparison.Ordinal));

    private static bool IsTask(ITypeSymbol type) =>
        type.Name is "Task" or "ValueTask" or "ConfiguredTaskAwaitable" or "ConfiguredValueTaskAwaitable";

    private static bool IsLeftRunning(IOperation task) => task.Parent switch
    {
        IConversionOperation or IConditionalOperation or IConditionalAccessOperation or ICoalesceOperation or ITupleOperation =>
            IsLeftRunning(task.Parent),
        IAssignmentOperation assignment => OutlivesMethod(assignment.Target),
        var parent => parent is IExpressionStatementOperation or IFieldInitializerOperation or IPropertyInitializerOperation,
    };

    private static bool OutlivesMethod(IOperation target) => target switch
    {
        ITupleOperation tuple => tuple.Elements.Any(each => each.Type is { } type && IsTask(type) && OutlivesMethod(each)),
        IArrayElementReferenceOperation element => OutlivesMethod(element.ArrayReference),
        IPropertyReferenceOperation { Property.IsIndexer: true, Instance: { } collection } => OutlivesMethod(collection),
        _ => target is IDiscardOperation or IMemberReferenceOperation,
    };

    private static bool IsPeriodicTimer(IInvocationOperation call) => call.TargetMethod.Name is "CreateTimer" or "Change"
        && call.Arguments.Any(argument =>
            argument is { Parameter.Name: "period", Value: not IFieldReferenceOperation { Field.Name: "InfiniteTimeSpan" } });

    private static bool IsExempt(ISymbol? symbol) => symbol is not null
        && (symbol.GetAttributes().Any(attribute => attribute.AttributeClass?.Name == "UnsupervisedAttribute")
            || IsExempt((symbol as IMethodSymbol)?.AssociatedSymbol ?? symbol.ContainingSymbol));
}

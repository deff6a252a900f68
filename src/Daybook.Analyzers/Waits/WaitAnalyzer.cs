using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;
using Microsoft.CodeAnalysis.Operations;

namespace Daybook.Analyzers.Waits;

/// <summary>
/// Finds waits for the position of a transaction, which cover only its first partition. It reports only what it can trace to such a
/// command within one method. Such a wait can still be correct, so the package exempts the rule from warnings as errors.
/// </summary>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
internal sealed class WaitAnalyzer() : DaybookAnalyzer(Rules.OneSide)
{
    private const int MostSteps = 16;

    protected override void Start(CompilationStartAnalysisContext start, Conventions conventions) =>
        start.RegisterOperationAction(call => Examine(call, conventions), OperationKind.Invocation);

    private static void Examine(OperationAnalysisContext context, Conventions conventions)
    {
        if (context.Operation is IInvocationOperation { TargetMethod.Name: "WaitForAsync" } wait
            && wait.TargetMethod.ContainingType.ToDisplayString() == "Daybook.Projections.IProjections"
            && ArgumentOf(wait, "position") is { } position
            && OriginOf(position) is IInvocationOperation { TargetMethod: { Name: "SendAsync", TypeArguments.Length: 1 } send }
            && conventions.IsTransaction(send.TypeArguments[0])
            && ArgumentOf(wait, "projection")?.ConstantValue.Value is string name && IsPartitioned(context.Compilation, name))
            context.ReportDiagnostic(Diagnostic.Create(Rules.OneSide, position.Syntax.GetLocation(), send.TypeArguments[0].Name));
    }

    private static IOperation? ArgumentOf(IInvocationOperation call, string parameter) =>
        call.Arguments.FirstOrDefault(argument => argument.Parameter?.Name == parameter)?.Value;

    /// <summary>Whether a projection is known not to run by command. For one that does, one position is enough.</summary>
    private static bool IsPartitioned(Compilation compilation, string projection) => compilation.SourceModule.ReferencedAssemblySymbols
        .Where(assembly => assembly.Modules.Any(module => module.ReferencedAssemblies.Any(used => used.Name == "Daybook.Abstractions")))
        .Prepend(compilation.Assembly).SelectMany(assembly => Symbols.In(assembly.GlobalNamespace)).SelectMany(type => type.GetAttributes())
        .FirstOrDefault(mark => mark.AttributeClass?.Name == "ProjectionAttribute"
            && mark.ConstructorArguments.FirstOrDefault() is { Kind: TypedConstantKind.Primitive, Value: string id } && id == projection)
        ?.NamedArguments.Any(argument => argument.Key == "Order" && IsNotByCommand(argument.Value)) == true;

    private static bool IsNotByCommand(TypedConstant order) => order.Type!.GetMembers().OfType<IFieldSymbol>()
        .Any(member => member.Name is "ByPartition" or "ByRecord" && Equals(member.ConstantValue, order.Value));

    private static IOperation OriginOf(IOperation value)
    {
        for (var step = 0; step < MostSteps && SourceOf(value) is { } source; step++)
            value = source;
        return value;
    }

    private static IOperation? SourceOf(IOperation value) => value switch
    {
        IPropertyReferenceOperation { Property: { Name: "Position", ContainingType.Name: "Accepted" } } position => position.Instance,
        IConversionOperation conversion => conversion.Operand,
        IAwaitOperation awaited => awaited.Operation,
        IInvocationOperation { TargetMethod.Name: "ConfigureAwait" or "AsTask" } call => call.Instance,
        ILocalReferenceOperation local => OnlyValueOf(local),
        _ => null,
    };

    /// <summary>What a variable is assigned or matched from; null if that happens in several places.</summary>
    private static IOperation? OnlyValueOf(ILocalReferenceOperation use)
    {
        var values = AncestorsOf(use).Last().Descendants().Select(operation => operation switch
        {
            IVariableDeclaratorOperation declared when IsIt(declared.Symbol) => declared.Initializer?.Value,
            IAssignmentOperation { Target: ILocalReferenceOperation target } assigned when IsIt(target.Local) => assigned.Value,
            IDeclarationPatternOperation pattern when IsIt(pattern.DeclaredSymbol) => MatchedBy(pattern),
            IRecursivePatternOperation pattern when IsIt(pattern.DeclaredSymbol) => MatchedBy(pattern),
            _ => null,
        }).OfType<IOperation>().ToList();
        return values.Count == 1 ? values[0] : null;

        bool IsIt(ISymbol? symbol) => SymbolEqualityComparer.Default.Equals(symbol, use.Local);
    }

    private static IOperation? MatchedBy(IOperation pattern) => AncestorsOf(pattern)
        .Select(outer => (outer as IIsPatternOperation)?.Value ?? (outer as ISwitchOperation)?.Value
            ?? (outer as ISwitchExpressionOperation)?.Value)
        .FirstOrDefault(value => value is not null);

    private static IEnumerable<IOperation> AncestorsOf(IOperation operation)
    {
        for (var outer = operation.Parent; outer is not null; outer = outer.Parent)
            yield return outer;
    }
}

using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Daybook.Analyzers.Purity;

/// <summary>Examines single operations of a method.</summary>
internal static class ImpurityFinder
{
    /// <summary>What changes a collection in place.</summary>
    private static readonly HashSet<string> s_changing =
    [
        "Add", "AddOrUpdate", "AddRange", "Clear", "Dequeue", "Enqueue", "GetOrAdd", "Insert", "Pop", "Push", "Remove", "RemoveAll",
        "RemoveAt", "Sort", "TryAdd",
        "TryDequeue", "TryPop", "TryRemove", "TryUpdate",
    ];

    /// <summary>The member that an operation uses, and that may have code of its own; null for other operations.</summary>
    public static ISymbol? MemberOf(IOperation operation) => operation switch
    {
        IInvocationOperation call => call.TargetMethod,
        IPropertyReferenceOperation property => property.Property,
        IObjectCreationOperation creation => creation.Constructor,
        IMethodReferenceOperation method => method.Method,
        IConversionOperation conversion => conversion.OperatorMethod,
        IBinaryOperation binary => binary.OperatorMethod,
        _ => null,
    };

    /// <summary>The fields and properties whose initializers an operation depends on.</summary>
    public static IEnumerable<ISymbol> InitializedFor(IOperation operation) => operation switch
    {
        IObjectCreationOperation { Type: { DeclaringSyntaxReferences.Length: > 0 } type } => InitializedIn(type),
        IMemberReferenceOperation { Member: (IFieldSymbol or IPropertySymbol) and { IsStatic: true } member } =>
            [member.OriginalDefinition],
        _ => [],
    };

    /// <summary>The fields and properties whose initializers run for each new object of a type.</summary>
    public static IEnumerable<ISymbol> InitializedIn(ITypeSymbol type) => Symbols.Inherited(type)
        .SelectMany(each => each.OriginalDefinition.GetMembers())
        .Where(member => member is (IFieldSymbol or IPropertySymbol) and { IsStatic: false });

    /// <summary>What an operation does that a pure method may not do; null for nothing.</summary>
    public static Impurity? Find(IOperation operation)
    {
        if (IsOnlyNamed(operation))
            return null;
        if (MachineZone.NameOf(operation) is { } zone)
            return Impurity.OfZone(zone, operation.Syntax.GetLocation(), MachineZone.IsAlwaysUsed(operation));
        if (MemberOf(operation) is { } member && ImpureMembers.RuleOf(member) is { } rule)
            return new(rule, NameOf(member), operation.Syntax.GetLocation(), ImpureMembers.CureOf(member));
        return StaticStateOf(operation) is { } state ? new(Rules.StaticState, NameOf(state), operation.Syntax.GetLocation()) : null;
    }

    /// <summary>A table that is filled once and only read is no state; a field that can be set, or an object that is changed here,
    /// is.</summary>
    private static ISymbol? StaticStateOf(IOperation operation) => operation switch
    {
        IFieldReferenceOperation { Field: { IsStatic: true, IsConst: false } field } when !field.IsReadOnly || IsChanged(operation) =>
            field,
        IPropertyReferenceOperation { Property: { IsStatic: true, SetMethod: not null, DeclaringSyntaxReferences.Length: > 0 } property } =>
            property,
        _ => null,
    };

    private static bool IsChanged(IOperation collection) => collection.Parent switch
    {
        IInvocationOperation call => call.Instance == collection && s_changing.Contains(call.TargetMethod.Name)
            && call.TargetMethod.ContainingNamespace.ToDisplayString() is "System.Collections.Generic" or "System.Collections.Concurrent"
                or "System.Collections",
        IPropertyReferenceOperation or IFieldReferenceOperation => IsAssigned(collection.Parent) || IsChanged(collection.Parent),
        IArrayElementReferenceOperation item => item.ArrayReference == collection && IsAssigned(item),
        _ => false,
    };

    public static bool IsAssigned(IOperation target) => target.Parent is IIncrementOrDecrementOperation
        || (target.Parent is IAssignmentOperation assignment && assignment.Target == target);

    private static bool IsOnlyNamed(IOperation operation)
    {
        var parent = operation.Parent;
        while (parent is IMemberReferenceOperation)
            parent = parent.Parent;
        return parent is INameOfOperation;
    }

    private static string NameOf(ISymbol member) =>
        member.Name == ".ctor" ? $"new {member.ContainingType.Name}" : $"{member.ContainingType.Name}.{member.Name}";
}

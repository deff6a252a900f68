using System.Globalization;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Daybook.Analyzers.Purity;

/// <summary>Follows a <c>DateTime</c> back to where it was made, to see whether its kind is known.</summary>
internal static class UtcTimes
{
    /// <summary>Whether a time is known to be in UTC, or comes from a member that is reported by itself. Only the others are taken for
    /// local times by a conversion.</summary>
    public static bool HasZone(IOperation? time) => HasZone(time, new HashSet<ISymbol>(SymbolEqualityComparer.Default));

    private static bool HasZone(IOperation? time, HashSet<ISymbol> followed) => time switch
    {
        null => false,
        _ when MachineZone.NameOf(time) is not null || time.ConstantValue is { HasValue: true, Value: null } => true,
        IConversionOperation { OperatorMethod: null } conversion => HasZone(conversion.Operand, followed),
        IConditionalOperation choice => HasZone(choice.WhenTrue, followed) && HasZone(choice.WhenFalse, followed),
        ISwitchExpressionOperation choice => choice.Arms.All(arm => arm.Value is IThrowOperation || HasZone(arm.Value, followed)),
        ICoalesceOperation choice => HasZone(choice.Value, followed) && HasZone(choice.WhenNull, followed),
        IConditionalAccessOperation access => HasZone(access.WhenNotNull, followed),
        IBinaryOperation sum => HasZone(sum.LeftOperand, followed),
        IObjectCreationOperation creation => creation.Arguments.Any(IsZone),
        IInvocationOperation call => HasZone(call, followed),
        ILocalReferenceOperation local => !followed.Add(local.Local) || HasZone(local, followed),
        IMemberReferenceOperation reference => (MachineZone.NameOf(reference.Member.ContainingType), reference.Member.Name) switch
        {
            ("DateTime", "UtcNow" or "Now" or "Today" or "UnixEpoch") or ("DateTimeOffset", "UtcDateTime") => true,
            ("DateTime", "Date") or ("Nullable", "Value") => HasZone(reference.Instance, followed),
            _ => reference.Member is IFieldSymbol { IsReadOnly: true } field
                && field.DeclaringSyntaxReferences.Any(declared => declared.GetSyntax().ToString().Contains("DateTimeKind.Utc")),
        },
        _ => false,
    };

    private static bool HasZone(IInvocationOperation call, HashSet<ISymbol> followed) =>
        (MachineZone.NameOf(call.TargetMethod.ContainingType), call.TargetMethod.Name) switch
        {
            ("DateTime", "ToUniversalTime" or "FromFileTimeUtc") or ("TimeZoneInfo", "ConvertTimeToUtc") => true,
            ("DateTime", "SpecifyKind") or ("DateOnly", "ToDateTime") => call.Arguments.Any(IsZone),
            ("DateTime", "Parse" or "ParseExact") =>
                MachineZone.Has(call, DateTimeStyles.AssumeUniversal) && MachineZone.Has(call, DateTimeStyles.AdjustToUniversal),
            ("DateTime", var name) when name == "Subtract" || name.StartsWith("Add", StringComparison.Ordinal) =>
                HasZone(call.Instance, followed),
            _ => false,
        };

    /// <summary>A variable has a zone if all that is assigned to it has one.</summary>
    private static bool HasZone(ILocalReferenceOperation local, HashSet<ISymbol> followed)
    {
        IOperation root = local;
        while (root.Parent is { } parent)
            root = parent;
        var values = root.Descendants().Select(operation => operation switch
        {
            IVariableDeclaratorOperation declared when IsSame(declared.Symbol) => declared.Initializer?.Value,
            ISimpleAssignmentOperation { Target: ILocalReferenceOperation target } assigned when IsSame(target.Local) => assigned.Value,
            _ => null,
        }).OfType<IOperation>().ToList();
        return values.Count > 0 && values.All(value => HasZone(value, followed));

        bool IsSame(ISymbol other) => SymbolEqualityComparer.Default.Equals(other, local.Local);
    }

    private static bool IsZone(IArgumentOperation argument) => MachineZone.NameOf(argument.Parameter?.Type) == nameof(DateTimeKind)
        && argument.Value.ConstantValue.Value is (int)DateTimeKind.Utc or (int)DateTimeKind.Local;
}

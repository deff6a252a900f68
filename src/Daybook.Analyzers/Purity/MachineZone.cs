using System.Globalization;
using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Daybook.Analyzers.Purity;

/// <summary>Finds the operations whose result depends on the time zone of the machine.</summary>
internal static class MachineZone
{
    private const string Conversion = "conversion from DateTime to DateTimeOffset";

    private static readonly Regex s_offset = new(@":\d\d(\.\d+)?\s*(Z|GMT|[+-]\d\d?(:?\d\d)?)\s*$");

    /// <summary>What an operation uses the machine's zone by, as people write it; null where it does not.</summary>
    public static string? NameOf(IOperation operation) => operation switch
    {
        IConversionOperation conversion when Converts(conversion.OperatorMethod, conversion.Operand) => Conversion,
        ICoalesceOperation coalesce when Converts(coalesce.ValueConversion.MethodSymbol, coalesce.Value) => Conversion,
        IObjectCreationOperation { Arguments: { Length: 1 } only } creation
            when NameOf(creation.Type) == "DateTimeOffset" && LacksZone(only[0].Value) => "new DateTimeOffset(DateTime)",
        IInvocationOperation call when UsesZone(call) => $"{call.TargetMethod.ContainingType.Name}.{call.TargetMethod.Name}",
        IMemberReferenceOperation { Member: var member } reference when IsLocal(member) && !IsOnlyCompared(reference) =>
            $"{member.ContainingType.Name}.{member.Name}",
        _ => null,
    };

    /// <summary>Whether an operation uses the machine's zone whatever its arguments are.</summary>
    public static bool IsAlwaysUsed(IOperation operation) => ImpurityFinder.MemberOf(operation) is { } member && IsLocal(member);

    /// <summary>The name of a type of the framework; null for any other.</summary>
    public static string? NameOf(ITypeSymbol? type) =>
        type?.ContainingNamespace?.ToDisplayString() is "System" or "System.Globalization" ? type.Name : null;

    private static bool IsLocal(ISymbol member) => (NameOf(member.ContainingType), member.Name) is
        ("DateTime" or "DateTimeOffset", "ToLocalTime" or "FromFileTime") or ("DateTimeOffset", "LocalDateTime")
        or ("TimeZoneInfo" or "DateTimeKind", "Local") or ("TimeProvider", "LocalTimeZone") or ("TimeZone", "CurrentTimeZone");

    /// <summary>A handler may check the kind of a time that it is given.</summary>
    private static bool IsOnlyCompared(IMemberReferenceOperation reference) => reference is IFieldReferenceOperation
        && reference.Parent is IBinaryOperation or IConstantPatternOperation or ISingleValueCaseClauseOperation;

    private static bool Converts(IMethodSymbol? conversion, IOperation value) =>
        NameOf(conversion?.ContainingType) == "DateTimeOffset" && !UtcTimes.HasZone(value);

    private static bool LacksZone(IOperation? value) => value is not null && NameOf(value.Type) == "DateTime" && !UtcTimes.HasZone(value);

    private static bool UsesZone(IInvocationOperation call) => IsLocal(call.TargetMethod)
        || (NameOf(call.TargetMethod.ContainingType), call.TargetMethod.Name, call.Arguments.Length) switch
        {
            ("DateTime", "ToUniversalTime" or "ToFileTime" or "IsDaylightSavingTime", _) => LacksZone(call.Instance),
            ("DateTime", "ToString", _) => ConstantOf(call, "format") is string format && (format == "U" || format.Contains('z'))
                && LacksZone(call.Instance),
            ("TimeZoneInfo", "ConvertTimeToUtc", 1) or ("TimeZoneInfo", "ConvertTime" or "ConvertTimeBySystemTimeZoneId", 2) =>
                call.Arguments.Any(argument => LacksZone(argument.Value)),
            ("DateTimeOffset", "Parse" or "TryParse" or "ParseExact" or "TryParseExact", _) => ParsesAsLocal(call),
            ("DateTime", "Parse" or "TryParse" or "ParseExact" or "TryParseExact", _) => ParsesToLocal(call),
            ("Convert", "ToDateTime", _) => call.Arguments[0].Value.Type?.SpecialType == SpecialType.System_String && ParsesToLocal(call),
            _ => false,
        };

    /// <summary>A <c>DateTimeOffset</c> gets the machine's offset if its text has none.</summary>
    private static bool ParsesAsLocal(IInvocationOperation call) => !Has(call, DateTimeStyles.AssumeUniversal)
        && !(ConstantOf(call, "input") is string text && s_offset.IsMatch(text))
        && !(ConstantOf(call, "format") is string format && (format is "o" or "O" or "r" or "R" or "u" || format.Contains('z')));

    /// <summary>A <c>DateTime</c> is converted to the machine's zone if its text has an offset, or is assumed to.</summary>
    private static bool ParsesToLocal(IInvocationOperation call)
    {
        if (Has(call, DateTimeStyles.AssumeLocal))
            return true;
        if (Has(call, DateTimeStyles.AdjustToUniversal))
            return false;
        if (Has(call, DateTimeStyles.AssumeUniversal))
            return true;
        if (ConstantOf(call, "format") is string format)
            return format is "o" or "O" or "U" || format.IndexOfAny(['z', 'K', 'Z']) >= 0;
        return (ConstantOf(call, "s") ?? ConstantOf(call, "value")) is not string text || s_offset.IsMatch(text);
    }

    /// <summary>Whether a call that parses has a style.</summary>
    public static bool Has(IInvocationOperation call, DateTimeStyles style) => call.Arguments.Any(argument =>
        NameOf(argument.Parameter?.Type) == nameof(DateTimeStyles) && argument.Value.ConstantValue.Value is int styles
        && (styles & (int)style) != 0);

    private static object? ConstantOf(IInvocationOperation call, string parameter) =>
        call.Arguments.FirstOrDefault(argument => argument.Parameter?.Name == parameter)?.Value.ConstantValue.Value;
}

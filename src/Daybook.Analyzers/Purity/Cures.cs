using Microsoft.CodeAnalysis;

namespace Daybook.Analyzers.Purity;

/// <summary>What to do about an impure method, as the last part of a message.</summary>
internal static class Cures
{
    /// <summary>Whether a method may ask for a <c>CommandContext</c>: handlers that are static methods may.</summary>
    public static bool HasContext(IMethodSymbol method) => method is { Name: "Handle" or "Read", IsStatic: true };

    public static string Of(Impurity impurity, IMethodSymbol method) => impurity.IsZone
        ? "it uses the time zone of the machine, so state the offset or zone, as in new DateTimeOffset(time, TimeSpan.Zero)"
        : method.Name is "Handle" or "Read" ? OfHandler(impurity.Rule) : OfFold(impurity.Rule);

    private static string OfHandler(DiagnosticDescriptor rule) => rule.Id switch
    {
        "DAYBOOK001" => "take CommandContext.Time",
        "DAYBOOK002" => "take ids and random numbers from the command, or CommandContext.CommandId",
        "DAYBOOK004" => "keep it in the state of an aggregate, or make it read-only",
        _ => "fetch it in an IPrepare class, and take the result as a [Prepared] parameter",
    };

    private static string OfFold(DiagnosticDescriptor rule) => rule.Id == "DAYBOOK004"
        ? "keep it in the state, or make it read-only"
        : "have the handler put the value into the event";
}

using Microsoft.CodeAnalysis;

namespace Daybook.Analyzers.Purity;

/// <summary>A use of something that gives another value, or has another effect, when the same handler runs again.</summary>
/// <param name="rule">The rule that forbids it.</param>
/// <param name="name">What is used, as people write it.</param>
/// <param name="location">Where.</param>
/// <param name="cure">The expression on a <c>CommandContext</c> that takes its place, such as <c>Time</c>; null where none does.</param>
internal sealed class Impurity(DiagnosticDescriptor rule, string name, Location location, string? cure = null)
{
    public DiagnosticDescriptor Rule { get; } = rule;

    public string Name { get; } = name;

    public Location Location { get; } = location;

    public string? Cure { get; } = cure;

    /// <summary>Whether what it uses is the time zone of the machine.</summary>
    public bool IsZone { get; private set; }

    /// <summary>Whether it may leave the result unchanged, as a log line or a time that is in fact in UTC does.</summary>
    public bool MayBeHarmless { get; private set; } = name.StartsWith("Console.Write", StringComparison.Ordinal);

    public static Impurity OfZone(string name, Location location, bool isCertain) =>
        new(Rules.Outside, name, location) { IsZone = true, MayBeHarmless = !isCertain };

    /// <summary>An impure fold gives another state after a restart, so it fails the build.</summary>
    public DiagnosticSeverity SeverityIn(MethodFacts root) =>
        root.IsFold && !MayBeHarmless ? DiagnosticSeverity.Error : DiagnosticSeverity.Warning;
}

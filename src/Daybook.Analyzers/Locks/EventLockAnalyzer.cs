using System.Collections.Immutable;
using Daybook.Core.Model;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;

namespace Daybook.Analyzers.Locks;

/// <summary>Compares the events of the code with the lock file, if the project has one.</summary>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
internal sealed class EventLockAnalyzer() : DaybookAnalyzer(Rules.Changed, Rules.Unlocked)
{
    /// <summary>The property of a diagnostic that holds the line for the lock file.</summary>
    public const string Line = nameof(Line);

    /// <summary>The property of a diagnostic whose line replaces the event's other lines.</summary>
    public const string Replaces = nameof(Replaces);

    protected override void Start(CompilationStartAnalysisContext start, Conventions conventions)
    {
        if (LockFile.In(start.Options.AdditionalFiles)?.GetText(start.CancellationToken) is not { } text)
            return;
        var shapes = LockFile.Read(text);
        start.RegisterSymbolAction(symbol => Compare(symbol, conventions, shapes), SymbolKind.NamedType);
    }

    private static void Compare(SymbolAnalysisContext context, Conventions conventions, ILookup<string, string> locked)
    {
        var type = (INamedTypeSymbol)context.Symbol;
        if (type.IsAbstract || conventions.NameOf(type) is not { } name)
            return;
        var shape = new EventShape().Of(type);
        var text = ShapeText.Of(shape);
        if (locked[name].Contains(text))
            return;
        var (place, line) = (type.Locations[0], $"{name} {text}");
        var adds = ImmutableDictionary<string, string?>.Empty.Add(Line, line);
        var replaces = adds.Add(Replaces, null);
        if (ChangesOf(locked[name], shape) is { Length: > 0 } changes)
            context.ReportDiagnostic(Diagnostic.Create(Rules.Changed, place, replaces, name, changes));
        else
            context.ReportDiagnostic(Diagnostic.Create(Rules.Unlocked, place, adds, name, line));
    }

    private static string ChangesOf(IEnumerable<string> locked, Shape shape) =>
        locked.FirstOrDefault(text => ShapeParser.TryParse(text) is null) is { } damaged
            ? $"'{damaged}' in {LockFile.Name} is not a valid shape. Restore that line from version control."
            : ShapeChange.Join(ShapeComparison.Of(locked.Select(text => ShapeParser.TryParse(text)!), shape));
}

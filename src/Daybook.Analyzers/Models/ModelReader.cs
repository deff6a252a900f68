using System.Collections.Immutable;
using Daybook.Analyzers.Marks;
using Daybook.Core.Model;
using Microsoft.CodeAnalysis;

namespace Daybook.Analyzers.Models;

/// <summary>Finds the handlers, states, events and preparations of a project for the class that is marked with
/// <c>[BookModel]</c>.</summary>
internal static class ModelReader
{
    /// <summary>The attribute.</summary>
    public const string Mark = "Daybook.BookModelAttribute";

    /// <summary>The property of a diagnostic that holds the type that JSON lacks.</summary>
    public const string Lacking = nameof(Lacking);

    /// <summary>Reads the project of a model.</summary>
    public static Findings Read(INamedTypeSymbol model, Compilation compilation, CancellationToken cancellationToken)
    {
        var findings = new Findings();
        var types = Symbols.In(compilation.Assembly.GlobalNamespace).Where(Symbols.IsVisible).ToArray();
        var stored = new StoredTypes(findings, compilation);
        var keys = new KeyWriter(findings, trusting: null);
        var events = new EventWriter(findings, stored, keys);
        var uncalled = new UncalledMethods(compilation, cancellationToken);
        var states = new StateWriter(findings, stored, keys, events, uncalled);
        var commandKeys = new KeyWriter(findings, trusting: compilation.Assembly);
        var handlers = new HandlerWriter(findings, new ContentWriter(findings), commandKeys, states, stored);
        foreach (var type in types.Where(EventSymbols.IsEvent))
            events.Add(type);
        var registered = HandlerWriter.HandlersIn(types).ToArray();
        foreach (var (method, why) in uncalled.NextTo(registered, types))
            findings.Refuse(method, why);
        foreach (var (type, isReaction) in uncalled.UnregisteredIn(types))
            findings.Write($"model.Expect(\"{HandlerWriter.FullNameOf(type)}\", isReaction: {(isReaction ? "true" : "false")});");
        foreach (var handler in registered)
        {
            cancellationToken.ThrowIfCancellationRequested();
            handlers.Add(handler);
        }
        foreach (var category in events.All.SelectMany(EventWriter.CategoriesOf).Distinct().ToArray())
            AddTaggedState(category, types, states, findings);
        foreach (var type in types.Where(IsPreparation))
            findings.Write($"model.AddPreparation<{Symbols.CodeOf(type)}>();");
        CheckJson(model, findings, events.All.Concat(states.All).Concat(handlers.Written).Concat(types.SelectMany(DocumentsOf)));
        ReportMarks(findings, compilation, handlers.Written);
        return findings;
    }

    /// <summary>Adds the state of a tag that no handler takes, like TagsFeature in Daybook.Core.</summary>
    private static void AddTaggedState(string category, INamedTypeSymbol[] types, StateWriter states, Findings findings)
    {
        if (states.All.Any(state => StateWriter.CategoryOf(state) == category))
            return;
        var found = Array.FindAll(types, type => type.TypeKind == TypeKind.Class && StateWriter.CategoryOf(type) == category
            && type.GetMembers("Create").Length > 0);
        if (found.Length == 0)
            found = Array.FindAll(types, type => StateWriter.CategoryOf(type) == category && new FoldSymbols(type).IsState);
        else if (found.Length > 1)
            found = Array.FindAll(found, type => type.GetMembers("Create").OfType<IMethodSymbol>()
                .Any(create => create.Parameters is [var only] && EventSymbols.IsFolded(only.Type)));
        if (found is [var tagged])
            states.Add(tagged);
        else if (found.Length > 1)
            findings.Refuse(found[1], $"the tag '{category}' can also mean '{found[0]}'; give one another category with [Aggregate]");
    }

    /// <summary>The book repeats what <see cref="MarkAnalyzer"/> reports.</summary>
    private static void ReportMarks(Findings findings, Compilation compilation, IEnumerable<ITypeSymbol> values)
    {
        if (Conventions.Of(compilation) is not { } conventions)
            return;
        var marks = new IneffectiveMarks(compilation, conventions);
        foreach (var (mark, finding) in Symbols.In(compilation.Assembly.GlobalNamespace).SelectMany(marks.In))
        {
            var matters = MarkRules.Matters(mark.AttributeClass!.Name);
            findings.ReportAtStart(matters ? $"{finding} {MarkRules.Removal}" : finding, refuses: matters);
        }
        foreach (var type in values.Where(type => Symbols.SitesOf(type).Any(site => site.Has("PersonalDataAttribute"))))
            findings.Write($"model.HasPersonalData<{Symbols.CodeOf(type)}>();");
    }

    private static bool IsPreparation(INamedTypeSymbol type) =>
        type is { TypeKind: TypeKind.Class, IsAbstract: false, IsGenericType: false }
            && type.AllInterfaces.Any(i => i is { Name: "IPrepare", TypeArguments.Length: 2 });

    private static IEnumerable<ITypeSymbol> DocumentsOf(INamedTypeSymbol type) =>
        type.IsAbstract ? [] : type.AllInterfaces.Where(i => i is { Name: "IDocumentProjection", TypeArguments.Length: 1 })
            .Select(i => i.TypeArguments[0]);

    private static void CheckJson(INamedTypeSymbol model, Findings findings, IEnumerable<ITypeSymbol> needed)
    {
        var known = model.Marks("JsonSerializableAttribute").Select(mark => mark.ConstructorArguments[0].Value).OfType<ITypeSymbol>()
            .Select(Symbols.CodeOf).ToArray();
        foreach (var type in needed.Distinct<ITypeSymbol>(SymbolEqualityComparer.Default)
            .Where(type => !known.Contains(Symbols.CodeOf(type))))
            findings.Problems.Add(Diagnostic.Create(
                Rules.Unwritten, model.Locations[0], ImmutableDictionary<string, string?>.Empty.Add(Lacking, Symbols.CodeOf(type)),
                model.Name, Symbols.NameOf(type)));
    }
}

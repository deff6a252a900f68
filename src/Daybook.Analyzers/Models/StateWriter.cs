using Microsoft.CodeAnalysis;

namespace Daybook.Analyzers.Models;

/// <summary>Writes the registration of states, with the methods that fold events into them: see FoldCompiler in Daybook.Core.</summary>
internal sealed class StateWriter(Findings findings, StoredTypes stored, KeyWriter keys, EventWriter events, UncalledMethods uncalled)
{
    private readonly HashSet<ITypeSymbol> _seen = new(SymbolEqualityComparer.Default);

    /// <summary>The states that were written.</summary>
    public IEnumerable<INamedTypeSymbol> All => _seen.OfType<INamedTypeSymbol>();

    /// <summary>The category of a state.</summary>
    public static string CategoryOf(ITypeSymbol state) =>
        state.Marks("AggregateAttribute").FirstOrDefault()?.ConstructorArguments.FirstOrDefault().Value as string ?? Kebab(state.Name);

    /// <summary>A name as categories are written.</summary>
    public static string Kebab(string name) =>
        string.Concat(name.Select((c, i) => char.IsUpper(c) && i > 0 ? $"-{char.ToLowerInvariant(c)}" : $"{char.ToLowerInvariant(c)}"));

    /// <summary>Writes a state, once.</summary>
    public void Add(INamedTypeSymbol state)
    {
        if (!_seen.Add(state))
            return;
        var folds = new FoldSymbols(state);
        var (creates, applies) = (folds.StartsEmpty ? folds.Applies : folds.Creates, folds.Applies);
        foreach (var (method, why) in folds.Unusable)
            findings.Refuse(method, why);
        foreach (var method in folds.Reversed.Where(each => !uncalled.IsCalled(each)))
            findings.Refuse(method, $"it does not fold '{FoldSymbols.EventOf(method).Type.Name}'. If it should, make the event its first " +
                "parameter. Otherwise rename it");
        foreach (var (method, why) in uncalled.FoldsOf(state, folds))
            findings.Refuse(method, why);
        if (creates.Length == 0)
            findings.Refuse(state, $"it has no 'public static {state.Name} Create(TEvent)', so no event can create it");
        foreach (var fold in creates.Concat(applies))
            events.AddFolded(FoldSymbols.EventOf(fold).Type);
        var deletions = Symbols.Inherited(state).SelectMany(each => each.GetMembers("ShouldDelete")).OfType<IMethodSymbol>().ToArray();
        foreach (var parameter in deletions.SelectMany(rule => rule.Parameters).Where(each => EventSymbols.IsFolded(each.Type)))
            events.AddFolded(parameter.Type);
        var isWrapped = creates.Concat(applies).Any(FoldSymbols.TakesContext);
        var isPlainClass = folds.IsPlainClass || stored.NeedsPrivateSetters(state);
        var shapes = ShapeOf(state, new(SymbolEqualityComparer.Default));
        foreach (var shape in isPlainClass ? shapes.Append(state).SelectMany(Symbols.Inherited).Where(IsOwn) : shapes)
            findings.Write($"model.KeepShape<{Symbols.CodeOf(shape)}>();");
        var (type, isIdentity) = (Symbols.CodeOf(state), stored.AreIdentical(state, isPlainClass) ? "true" : "false");
        var created = creates.Select(fold => $"[{Key(fold)}] = static e => {Create(fold, type, isWrapped)}");
        var applied = applies.Select(fold => $"[{Key(fold)}] = static (s, e) => {Apply(fold, type, "", isWrapped)}");
        findings.Write($$"""
            model.AddState<{{type}}>("{{CategoryOf(state)}}", isIdentity: {{isIdentity}},
                new() { {{string.Join(", ", created)}} },
                new() { {{string.Join(", ", applied)}} }{{Unique(state)}});
            """);
        if (isPlainClass)
            findings.Write($"model.AsPlainClass<{type}>();");
        if (isWrapped)
            findings.Write($"model.WithContext<{type}>();");
        if (deletions.Length > 0)
            findings.Write($"model.KeepMethods<{type}>();");
    }

    private static bool IsOwn(ITypeSymbol type) => !PlainTypes.IsOfFramework(type);

    private static string Key(IMethodSymbol fold) => $"typeof({Symbols.CodeOf(FoldSymbols.EventOf(fold).Type)})";

    /// <summary>The arguments of a fold. If one fold of a state takes a context, all receive their events in a wrapper.</summary>
    private static string Arguments(IMethodSymbol fold, string type, bool isWrapped)
    {
        const string Wrapper = "((global::Daybook.Generated.EventWithContext)e)";
        var @event = FoldSymbols.EventOf(fold);
        return string.Join(", ", fold.Parameters.Select(parameter =>
            parameter.Ordinal == @event.Ordinal ? $"({Symbols.CodeOf(@event.Type)}){(isWrapped ? $"{Wrapper}.Event" : "e")}"
            : FoldSymbols.TakesContext(fold) && parameter.Ordinal == fold.Parameters.Length - 1 ? $"{Wrapper}.Context"
            : $"({type})s"));
    }

    private static string Create(IMethodSymbol fold, string type, bool isWrapped) => fold.Name switch
    {
        "Create" => $"{type}.Create({Arguments(fold, type, isWrapped)})",
        "Apply" => Apply(fold, type, $"var s = global::Daybook.Generated.ModelRegistration.Empty<{type}>(); ", isWrapped),
        _ => $"new {type}({Arguments(fold, type, isWrapped)})",
    };

    private static string Apply(IMethodSymbol fold, string type, string before, bool isWrapped)
    {
        var call = $"{(fold.IsStatic ? type : $"(({type})s)")}.Apply({Arguments(fold, type, isWrapped)})";
        return fold.ReturnsVoid ? $"{{ {before}{call}; return s; }}" : before.Length > 0 ? $"{{ {before}return {call}; }}" : call;
    }

    private string Unique(INamedTypeSymbol state) => string.Concat(
        from type in Symbols.VariantsOf(state).Prepend(state)
        from property in Symbols.PropertiesOf(type)
        from mark in Symbols.MarksOf(type, property, "UniqueAttribute").Take(1)
        let isOwn = SymbolEqualityComparer.Default.Equals(type, state)
        select isOwn && Symbols.DirectMarksOf(property, "UniqueAttribute").Any() ? Unique(type, property, mark)
            : $"{Unique(type, property, mark)}.Of<{Symbols.CodeOf(state)}>()");

    private string Unique(INamedTypeSymbol type, IPropertySymbol property, AttributeData mark)
    {
        if (type.ContainingType is not null && !Symbols.IsVisible(type))
            findings.Refuse(type, "it is private; make it internal");
        var reason = mark.ConstructorArguments.FirstOrDefault().Value as string ?? "not-unique";
        var name = mark.NamedArguments.FirstOrDefault(argument => argument.Key == "Name").Value.Value as string;
        return $", new global::Daybook.Generated.ModelUnique<{Symbols.CodeOf(type)}>(\"{property.Name}\", new " +
            $"global::Daybook.UniqueAttribute(\"{reason}\"){(name is null ? "" : $" {{ Name = \"{name}\" }}")}, " +
            $"{keys.Of(type, [property])})";
    }

    /// <summary>The types of the application that a state is made of, beside itself.</summary>
    private static IEnumerable<ITypeSymbol> ShapeOf(ITypeSymbol type, HashSet<ITypeSymbol> seen)
    {
        var parts = type is IArrayTypeSymbol array ? [array.ElementType] : (type as INamedTypeSymbol)?.TypeArguments.AsEnumerable() ?? [];
        if (!PlainTypes.IsOfFramework(type) && type is not IArrayTypeSymbol)
            parts = parts.Concat(Symbols.Inherited(type).SelectMany(t => t.GetMembers().OfType<IPropertySymbol>())
                .Where(property => !property.IsStatic).Select(property => property.Type))
                .Concat(type.Marks("JsonDerivedTypeAttribute").Select(mark => mark.ConstructorArguments[0].Value).OfType<ITypeSymbol>());
        foreach (var part in parts.Where(seen.Add).ToArray())
        {
            if (part is INamedTypeSymbol && !PlainTypes.IsOfFramework(part))
                yield return part;
            foreach (var inner in ShapeOf(part, seen))
                yield return inner;
        }
    }
}

using Microsoft.CodeAnalysis;

namespace Daybook.Analyzers.Models;

/// <summary>Writes the registration of states, with the methods that fold events into them: see FoldCompiler in Daybook.Core.</summary>
internal sealed class StateWriter(Findings findings, StoredTypes stored, KeyWriter keys, EventWriter events)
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
        var creates = Folds(state, "Create", state.GetMembers("Create"));
        var applies = Folds(state, "Apply", Symbols.Inherited(state).SelectMany(type => type.GetMembers("Apply")));
        if (creates.Length == 0)
            findings.Refuse(state, $"it has no 'public static {state.Name} Create(TEvent)', so no event can create it");
        foreach (var fold in creates.Concat(applies))
            events.AddFolded(fold.Parameters[0].Type);
        foreach (var shape in ShapeOf(state, new(SymbolEqualityComparer.Default)))
            findings.Write($"model.KeepShape<{Symbols.CodeOf(shape)}>();");
        var (type, isIdentity) = (Symbols.CodeOf(state), stored.AreIdentical(state) ? "true" : "false");
        findings.Write($$"""
            model.AddState<{{type}}>("{{CategoryOf(state)}}", isIdentity: {{isIdentity}},
                new() { {{string.Join(", ", creates.Select(fold => $"[{Key(fold)}] = static e => {type}.Create({Event(fold)})"))}} },
                new() { {{string.Join(", ", applies.Select(fold => $"[{Key(fold)}] = static (s, e) => (({type})s).Apply({Event(fold)})"))}} }{{Unique(state)}});
            """);
    }

    private static string Key(IMethodSymbol fold) => $"typeof({Symbols.CodeOf(fold.Parameters[0].Type)})";

    private static string Event(IMethodSymbol fold) => $"({Symbols.CodeOf(fold.Parameters[0].Type)})e";

    private string Unique(INamedTypeSymbol state) => string.Concat(
        from type in Symbols.VariantsOf(state).Prepend(state)
        from property in Symbols.PropertiesOf(type)
        from mark in Symbols.MarksOf(type, property, "UniqueAttribute").Take(1)
        let isOwn = SymbolEqualityComparer.Default.Equals(type, state)
        select isOwn && Symbols.DirectMarksOf(property, "UniqueAttribute").Any() ? Unique(type, property, mark)
            : findings.Leniently(property, "Unique", () => $"{Unique(type, property, mark)}.Of<{Symbols.CodeOf(state)}>()"));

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

    private IMethodSymbol[] Folds(INamedTypeSymbol state, string name, IEnumerable<ISymbol> members)
    {
        var usable = new List<IMethodSymbol>();
        foreach (var method in members.OfType<IMethodSymbol>())
        {
            if (WhyUnusable(method, state) is not { } why)
                usable.Add(method);
            else if (method.Parameters.Length > 0 && ((EventWriter.IsFolded(method.Parameters[0].Type) && !IsHelper(method, state))
                || method is { Name: "Apply", IsStatic: false, DeclaredAccessibility: Accessibility.Public, IsGenericMethod: false,
                    Parameters.Length: 1 }))
                findings.Refuse(method, why);
        }
        return [.. usable.GroupBy(method => Symbols.CodeOf(method.Parameters[0].Type)).Select(same => same.First())];
    }

    /// <summary>Whether the state folds the method's event with another method.</summary>
    private static bool IsHelper(IMethodSymbol method, INamedTypeSymbol state) =>
        Symbols.Inherited(state).SelectMany(type => type.GetMembers()).OfType<IMethodSymbol>().Any(other =>
            other.Name is "Create" or "Apply" && WhyUnusable(other, state) is null
            && SymbolEqualityComparer.Default.Equals(other.Parameters[0].Type, method.Parameters[0].Type));

    private static string? WhyUnusable(IMethodSymbol method, INamedTypeSymbol state)
    {
        if (method.IsStatic != (method.Name == "Create"))
            return method.IsStatic ? "it must not be static, since it changes a state"
                : "it must be static, since it creates the initial state";
        if (method.DeclaredAccessibility != Accessibility.Public)
            return "it is not public; make it public";
        if (method.IsGenericMethod)
            return "it is generic; write one method for each event type, or for a base type of them";
        if (method.Parameters.Length != 1 || method.Parameters[0].RefKind != RefKind.None || method.Parameters[0].Type.IsRefLikeType)
            return "it must take one event by value, and nothing else";
        return Symbols.Inherited(method.ReturnType).Any(type => SymbolEqualityComparer.Default.Equals(type, state))
            ? null
            : $"it must return the new {state.Name}, not {Symbols.NameOf(method.ReturnType)}; states are immutable values and are " +
                "created synchronously";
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

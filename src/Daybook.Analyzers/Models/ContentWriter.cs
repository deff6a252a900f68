using Microsoft.CodeAnalysis;

namespace Daybook.Analyzers.Models;

/// <summary>Writes what the types of commands hold, by which two commands under one id are distinguished: see ContentInspector in
/// Daybook.Core.</summary>
internal sealed class ContentWriter(Findings findings)
{
    private const string Adder = "global::Daybook.Generated.ModelContent";
    private static readonly string[] s_unordered = ["ISet", "IReadOnlySet", "IDictionary", "IReadOnlyDictionary"];
    private readonly HashSet<ITypeSymbol> _seen = new(SymbolEqualityComparer.Default);

    /// <summary>Writes a type and all that it holds.</summary>
    /// <param name="type">The type.</param>
    /// <param name="where">The command or member that has it, for messages.</param>
    public void Add(ITypeSymbol type, ISymbol where)
    {
        if (PlainTypes.AreHashed(type) || !_seen.Add(type))
            return;
        if (Symbols.UnderlyingOf(type) is { } underlying)
        {
            Add(underlying, where);
            findings.Write($"{Adder}.AddNullable<{Symbols.CodeOf(underlying)}>();");
        }
        else if (type is INamedTypeSymbol { IsTupleType: true })
        {
            findings.Refuse(where, "JSON does not store a tuple; use a positional record, or compute the tuple from other properties");
        }
        else if (ElementOf(type) is { } element)
        {
            AddElements(type, element, where);
        }
        else if (type.SpecialType == SpecialType.System_Object || PlainTypes.IsOfFramework(type) || type is not INamedTypeSymbol named
            || Symbols.ItemOf(type) is not null)
        {
            findings.Refuse(where,
                $"a command cannot hold a '{Symbols.NameOf(type)}' here, because its content is known only at run time; use a record, a " +
                "list or a plain value");
        }
        else if (type.IsAbstract)
        {
            foreach (var derived in type.Marks("JsonDerivedTypeAttribute").Select(mark => mark.ConstructorArguments[0].Value)
                .OfType<ITypeSymbol>())
                Add(derived, where);
            findings.Write($"{Adder}.AddBase<{Symbols.CodeOf(type)}>();");
        }
        else
        {
            AddMembers(named);
        }
    }

    private void AddElements(ITypeSymbol type, ITypeSymbol element, ISymbol where)
    {
        if (element is INamedTypeSymbol { Name: "KeyValuePair", TypeArguments: [var key, var value] })
        {
            Add(key, where);
            Add(value, where);
            findings.Write($"{Adder}.AddPair<{Symbols.CodeOf(key)}, {Symbols.CodeOf(value)}>();");
        }
        else
        {
            Add(element, where);
        }
        var isOrdered = !type.AllInterfaces.Concat([type]).Any(i => s_unordered.Contains(i.Name));
        findings.Write($"{Adder}.AddElements<{Symbols.CodeOf(type)}, {Symbols.CodeOf(element)}>({(isOrdered ? "true" : "false")});");
    }

    private void AddMembers(INamedTypeSymbol type)
    {
        var code = Symbols.CodeOf(type);
        var members = Symbols.PropertiesOf(type).Where(IsContent)
            .Select(property => (property.Name, property.Type, Symbol: (ISymbol)property))
            .Concat(Symbols.FieldsOf(type).Where(field => field.DeclaredAccessibility == Accessibility.Public)
                .Select(field => (field.Name, field.Type, Symbol: (ISymbol)field)))
            .Where(member => !member.Symbol.Has("JsonIgnoreAttribute")).ToArray();
        if (members.Length == 0 && Symbols.FieldsOf(type).Any())
            findings.Refuse(type, "it is used in a command but has no public property that holds a value; add one");
        foreach (var (_, member, symbol) in members)
            Add(member, symbol);
        findings.Write($"{Adder}.Add<{code}>({string.Join(", ", members.Select(member =>
            $"{Adder}.Member<{code}, {Symbols.CodeOf(member.Type)}>(\"{member.Name}\", static x => x.@{member.Name})"))});");
    }

    /// <summary>Whether a property holds a value of its own that a hash may reveal.</summary>
    private static bool IsContent(IPropertySymbol property) => !Symbols.DirectMarksOf(property, "PersonalDataAttribute").Any()
        && (property.SetMethod is not null || property.GetMethod!.Has("CompilerGeneratedAttribute")
            || Symbols.FieldOf(property) is not null);

    /// <summary>What a collection that is all there holds; null for anything else, lazy sequences included.</summary>
    private static ITypeSymbol? ElementOf(ITypeSymbol type) =>
        type is IArrayTypeSymbol { Rank: > 1 } || !type.AllInterfaces.Concat([type])
            .Any(i => i is { Name: "IReadOnlyCollection" or "ICollection" } && PlainTypes.IsOfFramework(i))
            ? null
            : Symbols.ItemOf(type);
}

using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Daybook.Analyzers.Models;

/// <summary>
/// Finds out what becomes of the values of a type when they are written as JSON and read back, as RoundTrip in Daybook.Core does. What is
/// not understood here is refused,
/// so that nothing is lost unseen.
/// </summary>
internal sealed class StoredTypes(Findings findings, Compilation compilation)
{
    private static readonly HashSet<string> s_unchanging = ["ImmutableArray", "ImmutableList", "ImmutableQueue"];

    private static readonly HashSet<string> s_collections =
    [
        .. s_unchanging, "IEnumerable", "IReadOnlyCollection", "IReadOnlyList", "IReadOnlySet", "ICollection", "IList", "ISet", "List",
            "HashSet", "SortedSet", "Queue", "LinkedList",
        "Collection", "IImmutableList", "IImmutableQueue", "IImmutableSet", "ImmutableHashSet", "ImmutableSortedSet", "ConcurrentQueue",
        "IReadOnlyDictionary", "IDictionary", "Dictionary", "SortedDictionary", "ConcurrentDictionary", "IImmutableDictionary",
            "ImmutableDictionary", "ImmutableSortedDictionary",
    ];

    private readonly HashSet<ITypeSymbol> _seen = new(SymbolEqualityComparer.Default);
    private bool _isIdentity;
    private bool _withPrivate;

    /// <summary>Whether a state has a private setter, and loses something unless such members are restored.</summary>
    public bool NeedsPrivateSetters(ITypeSymbol state)
    {
        var trial = new Findings();
        if (Symbols.PropertiesOf(state).Any(property => property.SetMethod is { DeclaredAccessibility: not Accessibility.Public }))
            new StoredTypes(trial, compilation).AreIdentical(state);
        return trial.Problems.Count > 0;
    }

    /// <summary>Whether values are equal to what is read back, for ever. Refuses a type that loses something.</summary>
    public bool AreIdentical(ITypeSymbol type, bool withPrivate = false)
    {
        _withPrivate = withPrivate;
        _seen.Clear();
        _isIdentity = true;
        Visit(type, type, isExact: true);
        return _isIdentity;
    }

    private void Visit(ITypeSymbol type, ISymbol where, bool isExact = false)
    {
        if (PlainTypes.AreIdentical(type) || !_seen.Add(type))
            return;
        if (Symbols.UnderlyingOf(type) is { } underlying)
            Visit(underlying, where, isExact: true);
        else if (type.Has("JsonConverterAttribute") || PlainTypes.AreStored(type))
            _isIdentity = false;
        else if (Symbols.ItemOf(type) is { } item)
            Collection(type, item, where);
        else if (type is not INamedTypeSymbol named || type.SpecialType == SpecialType.System_Object || PlainTypes.IsOfFramework(type))
            findings.Refuse(where,
                $"the JSON format of '{Symbols.NameOf(type)}' is unknown; use a record, or mark the property with [JsonConverter]");
        else if (isExact || !MayBeDerived(named, where))
            Members(named);
    }

    private void Collection(ITypeSymbol type, ITypeSymbol item, ISymbol where)
    {
        _isIdentity &= s_unchanging.Contains(type.Name);
        if (type is IArrayTypeSymbol { Rank: > 1 }
            || (type is not IArrayTypeSymbol && !(PlainTypes.IsOfFramework(type) && s_collections.Contains(type.Name))))
            findings.Refuse(where,
                $"a '{Symbols.NameOf(type)}' may not round-trip through JSON; use a standard or immutable .NET collection");
        if (item is not INamedTypeSymbol { Name: "KeyValuePair", TypeArguments: [var key, var value] })
            Visit(item, where);
        else if (PlainTypes.AreStored(key))
            Visit(value, where);
        else
            findings.Refuse(where,
                $"JSON cannot store keys of type '{Symbols.NameOf(key)}' as property names; use a list of records, or string keys");
    }

    /// <summary>Visits what a value may be instead; false when there is nothing.</summary>
    private bool MayBeDerived(INamedTypeSymbol type, ISymbol where)
    {
        var known = type.Marks("JsonDerivedTypeAttribute").ToArray();
        _isIdentity &= type.IsSealed || type.IsValueType || known.Length > 0;
        foreach (var mark in known)
        {
            if (mark.ConstructorArguments.Length < 2)
                findings.Refuse(where,
                    $"a [JsonDerivedType] of '{Symbols.NameOf(type)}' has no discriminator, so its values are not deserialized as the " +
                    "derived type");
            if (mark.ConstructorArguments[0].Value is ITypeSymbol derived)
                Visit(derived, where, isExact: true);
        }
        if (known.Length == 0 && (type.IsAbstract || (!type.IsSealed && !type.IsValueType && HasDerived(type))))
            findings.Refuse(where,
                $"JSON loses the members of types derived from '{Symbols.NameOf(type)}'; mark it with [JsonDerivedType] for each");
        return type.IsAbstract;
    }

    private bool HasDerived(INamedTypeSymbol type) =>
        Symbols.In(compilation.Assembly.GlobalNamespace).Any(other => !other.IsAbstract && Symbols.IsBase(type, other));

    private void Members(INamedTypeSymbol type)
    {
        var constructors = type.InstanceConstructors.Where(constructor => constructor.DeclaredAccessibility == Accessibility.Public)
            .ToArray();
        if (constructors.Length > 1 && !type.IsValueType)
            _isIdentity = false; // which of them JSON calls depends on more than is looked at here
        var parameters = constructors.SelectMany(constructor => constructor.Parameters).Select(parameter => parameter.Name).ToArray();
        var properties = Symbols.Inherited(type).SelectMany(t => t.GetMembers().OfType<IPropertySymbol>()).Where(IsStored).ToArray();
        var restored = properties.Where(property => IsSet(property) || Contains(parameters, property.Name)
            || (_withPrivate && (property.SetMethod is not null || Symbols.FieldOf(property)?.AssociatedSymbol is not null))).ToArray();
        _isIdentity &= !_withPrivate || parameters.All(name => Contains(properties.Select(property => property.Name), name));
        foreach (var property in restored)
            Member(property);
        foreach (var field in Symbols.FieldsOf(type))
        {
            var property = field.AssociatedSymbol as IPropertySymbol;
            var name = property?.Name ?? (field.Name.StartsWith("m_", StringComparison.Ordinal) ? field.Name.Substring(2)
                : field.Name.Trim('_'));
            if (IsForgotten(field) || (property is not null && IsForgotten(property))
                || (property is { SetMethod: null } && property.Has("DerivedValueAttribute")))
                _isIdentity = false;
            else if (!Contains(restored.Select(stored => stored.Name), name) && !field.Has("JsonIncludeAttribute"))
                findings.Refuse((ISymbol?)property ?? field,
                    "it is not restored from JSON; make it a property with an init accessor, set it from a constructor parameter with " +
                    "the same name, or mark it with [JsonIgnore], or with [DerivedValue] if the constructor computes it");
            else
                _isIdentity &= property is not null && (field.IsReadOnly || type.IsValueType) && IsPlain(property, parameters);
        }
    }

    private void Member(IPropertySymbol property)
    {
        if (property.GetAttributes().Any(mark => mark.AttributeClass?.Name is { } name && name.StartsWith("Json", StringComparison.Ordinal)
            && name != "JsonPropertyNameAttribute"))
            _isIdentity = false;
        if (!property.Has("JsonConverterAttribute"))
            Visit(property.Type, property);
    }

    private static bool IsStored(IPropertySymbol property) =>
        property is { IsStatic: false, IsIndexer: false, GetMethod: not null } && !IsForgotten(property)
        && (property.DeclaredAccessibility == Accessibility.Public || property.Has("JsonIncludeAttribute"));

    private static bool IsSet(IPropertySymbol property) =>
        property.SetMethod is { } set && (set.DeclaredAccessibility == Accessibility.Public || property.Has("JsonIncludeAttribute"));

    /// <summary>Whether a property is set to what JSON has read, and by nothing else: by its own accessor, or as that of a positional
    /// record.</summary>
    private static bool IsPlain(IPropertySymbol property, string[] parameters) =>
        property.DeclaringSyntaxReferences.FirstOrDefault()?.GetSyntax() is ParameterSyntax
            || (IsSet(property) && !Contains(parameters, property.Name));

    private static bool IsForgotten(ISymbol member) =>
        member.Marks("JsonIgnoreAttribute")
            .Any(mark => mark.NamedArguments.All(argument => argument.Key != "Condition" || argument.Value.Value is 1 or 4));

    private static bool Contains(IEnumerable<string> names, string name) => names.Contains(name, StringComparer.OrdinalIgnoreCase);
}

using System.Collections.Immutable;
using Daybook.Analyzers.Models;
using Microsoft.CodeAnalysis;

namespace Daybook.Analyzers.Locks;

/// <summary>
/// The line that 0.1.0 wrote to the lock file for an event. It lacks enum values, dictionaries and derived types, and includes computed
/// properties. It is used only to recognize an event that has not changed since.
/// </summary>
internal static class FirstEventShape
{
    private static readonly SymbolDisplayFormat s_names = new(
        genericsOptions: SymbolDisplayGenericsOptions.IncludeTypeParameters,
        miscellaneousOptions: SymbolDisplayMiscellaneousOptions.UseSpecialTypes);

    public static string Of(INamedTypeSymbol type) => Of(type, []);

    private static string Of(ITypeSymbol type, ImmutableStack<ITypeSymbol> outer)
    {
        if (Symbols.UnderlyingOf(type) is { } underlying)
            return Of(underlying, outer) + "?";
        if (type is IArrayTypeSymbol array)
            return $"[{Of(array.ElementType, outer)}]";
        if (type.SpecialType == SpecialType.System_String || type.TypeKind == TypeKind.Enum
            || outer.Contains(type, SymbolEqualityComparer.Default))
            return type.ToDisplayString(s_names);
        if (Symbols.ItemOf(type) is { } item)
            return $"[{Of(item, outer)}]";
        return type is INamedTypeSymbol named && HasMembers(type) ? Members(named, outer.Push(type)) : type.ToDisplayString(s_names);
    }

    private static string Members(INamedTypeSymbol type, ImmutableStack<ITypeSymbol> outer)
    {
        var members = Symbols.Inherited(type).SelectMany(t => t.GetMembers().OfType<IPropertySymbol>()).Where(IsStored)
            .Select(property => $"{NameOf(property)}: {Of(property.Type, outer)}").Distinct().OrderBy(text => text, StringComparer.Ordinal);
        return $"{{ {string.Join(", ", members)} }}".Replace("{  }", "{ }");
    }

    private static bool IsStored(IPropertySymbol property) =>
        property is { IsStatic: false, IsIndexer: false, DeclaredAccessibility: Accessibility.Public, GetMethod: not null }
        && !property.Has("JsonIgnoreAttribute");

    private static string NameOf(IPropertySymbol property) =>
        property.GetAttributes().FirstOrDefault(
            attribute => attribute.AttributeClass?.Name == "JsonPropertyNameAttribute")?.ConstructorArguments[0].Value as string
        ?? char.ToLowerInvariant(property.Name[0]) + property.Name.Substring(1);

    /// <summary>Whether the members of a type are what is stored of it: not where a converter writes it,
    /// as for the types of the framework.</summary>
    private static bool HasMembers(ITypeSymbol type) => !PlainTypes.IsOfFramework(type) && !type.Has("JsonConverterAttribute");
}

using Microsoft.CodeAnalysis;

namespace Daybook.Analyzers;

/// <summary>Finds event types: see EventTypes in Daybook.Core.</summary>
internal static class EventSymbols
{
    /// <summary>Whether a type has a stable name, and there can be values of it.</summary>
    public static bool IsEvent(ITypeSymbol type) => type is INamedTypeSymbol { IsAbstract: false, IsUnboundGenericType: false } named
        && !(named.IsGenericType && SymbolEqualityComparer.Default.Equals(named, named.OriginalDefinition))
            && type.Has("EventTypeAttribute");

    /// <summary>Whether methods with such a parameter fold events.</summary>
    public static bool IsFolded(ITypeSymbol parameter) => IsEvent(parameter) || DerivedFrom(parameter).Any();

    public static IEnumerable<INamedTypeSymbol> DerivedFrom(ITypeSymbol type)
    {
        if (type.IsSealed || type.SpecialType != SpecialType.None || type.ContainingAssembly is not { } assembly
            || $"{type.ContainingNamespace}.".StartsWith("System.", StringComparison.Ordinal))
            return [];
        return Symbols.In(assembly.GlobalNamespace).Where(other => IsEvent(other) && Symbols.IsVisible(other)
            && Symbols.Inherited(other).Skip(1).Concat(other.AllInterfaces)
                .Any(above => SymbolEqualityComparer.Default.Equals(above, type)));
    }
}

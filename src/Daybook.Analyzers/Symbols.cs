using Daybook.Core.Model;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Daybook.Analyzers;

/// <summary>What reflection would find out about types, read from their symbols.</summary>
internal static class Symbols
{
    /// <summary>All types in a namespace or type.</summary>
    public static IEnumerable<INamedTypeSymbol> In(INamespaceOrTypeSymbol outer) => outer.GetMembers().OfType<INamespaceOrTypeSymbol>()
        .SelectMany(member => member is INamedTypeSymbol type ? In(type).Prepend(type) : In(member));

    /// <summary>A type and its bases, the most derived first.</summary>
    public static IEnumerable<INamedTypeSymbol> Inherited(ITypeSymbol type)
    {
        for (var t = type as INamedTypeSymbol; t is not null; t = t.BaseType)
            yield return t;
    }

    public static bool IsBase(ITypeSymbol type, ITypeSymbol derived) =>
        Inherited(derived).Skip(1).Contains(type, SymbolEqualityComparer.Default);

    /// <summary>What a sequence gives; null for what is none.</summary>
    public static ITypeSymbol? ItemOf(ITypeSymbol type) =>
        (type.OriginalDefinition.SpecialType == SpecialType.System_Collections_Generic_IEnumerable_T ? (INamedTypeSymbol)type
            : type.AllInterfaces.FirstOrDefault(
            i => i.OriginalDefinition.SpecialType == SpecialType.System_Collections_Generic_IEnumerable_T))?.TypeArguments[0];

    /// <summary>The type of a value that is there; null for a type whose values always are.</summary>
    public static ITypeSymbol? UnderlyingOf(ITypeSymbol type) =>
        type is INamedTypeSymbol { OriginalDefinition.SpecialType: SpecialType.System_Nullable_T } nullable ? nullable.TypeArguments[0]
            : null;

    /// <summary>The public properties that can be read, those that hide others first.</summary>
    public static IEnumerable<IPropertySymbol> PropertiesOf(ITypeSymbol type) =>
        Inherited(type).SelectMany(t => t.GetMembers().OfType<IPropertySymbol>())
        .Where(property => property is { IsStatic: false, IsIndexer: false, DeclaredAccessibility: Accessibility.Public,
            GetMethod.DeclaredAccessibility: Accessibility.Public })
        .GroupBy(property => property.Name).Select(same => same.First());

    /// <summary>The fields of a type and its bases that each object has.</summary>
    public static IEnumerable<IFieldSymbol> FieldsOf(ITypeSymbol type) =>
        Inherited(type).SelectMany(t => t.GetMembers().OfType<IFieldSymbol>()).Where(field => !field.IsStatic && !field.IsConst);

    /// <summary>The field that a property is nothing but the value of; null when it computes a value.</summary>
    public static IFieldSymbol? FieldOf(IPropertySymbol property)
    {
        var fields = property.ContainingType.GetMembers().OfType<IFieldSymbol>().ToArray();
        if (fields.FirstOrDefault(field => SymbolEqualityComparer.Default.Equals(field.AssociatedSymbol, property)) is { } own)
            return own;
        var declared = property.GetMethod?.DeclaringSyntaxReferences.FirstOrDefault()?.GetSyntax();
        var returned = declared?.DescendantNodesAndSelf().Select(node => node switch
        {
            ArrowExpressionClauseSyntax arrow => arrow.Expression,
            ReturnStatementSyntax only => only.Expression,
            _ => null,
        }).OfType<ExpressionSyntax>().ToArray();
        return returned is [IdentifierNameSyntax name] ? fields.FirstOrDefault(field => field.Name == name.Identifier.ValueText) : null;
    }

    /// <summary>The attributes of a name that something has.</summary>
    public static IEnumerable<AttributeData> Marks(this ISymbol symbol, string attribute) =>
        symbol.GetAttributes().Where(mark => mark.AttributeClass?.Name == attribute);

    /// <summary>Whether something has an attribute of a name.</summary>
    public static bool Has(this ISymbol symbol, string attribute) => symbol.Marks(attribute).Any();

    /// <summary>A type, its bases and its interfaces.</summary>
    public static IEnumerable<INamedTypeSymbol> OwnersOf(ITypeSymbol type) => Inherited(type).Concat(type.AllInterfaces);

    /// <summary>The properties and constructor parameters of a type, its bases and its interfaces, the nearest first.</summary>
    public static IEnumerable<ISymbol> SitesOf(ITypeSymbol type) => OwnersOf(type).SelectMany(owner =>
        owner.GetMembers().Where(member => member is IPropertySymbol { IsStatic: false })
            .Concat(owner.InstanceConstructors.SelectMany(constructor => constructor.Parameters)));

    /// <summary>All attributes of a type's member, the direct ones first: see PropertyMarks in Daybook.Core.</summary>
    public static IEnumerable<AttributeData> MarksOf(ITypeSymbol type, IPropertySymbol property, string attribute) =>
        DirectMarksOf(property, attribute)
            .Union(SitesOf(type).Where(site => MarkRules.AreOneName(site.Name, property.Name)).SelectMany(site => site.Marks(attribute)));

    /// <summary>Whether a type declares how a state of it is created.</summary>
    public static bool CreatesItself(ITypeSymbol type) => type.GetMembers("Create").OfType<IMethodSymbol>().Any(method =>
        method is { IsStatic: true, DeclaredAccessibility: Accessibility.Public, Parameters.Length: 1 }
        && Inherited(method.ReturnType).Contains(type, SymbolEqualityComparer.Default));

    /// <summary>The types in a state's assembly that derive from it, and are not states of their own.</summary>
    public static IEnumerable<INamedTypeSymbol> VariantsOf(INamedTypeSymbol state) => state.IsSealed ? []
        : In(state.ContainingAssembly.GlobalNamespace)
            .Where(type => type is { IsAbstract: false, IsGenericType: false } && IsBase(state, type) && !CreatesItself(type));

    /// <summary>The attributes on a property itself, and on a parameter of exactly its name and type.</summary>
    public static IEnumerable<AttributeData> DirectMarksOf(IPropertySymbol property, string attribute) => property.Marks(attribute).Concat(
        property.ContainingType.InstanceConstructors.SelectMany(constructor => constructor.Parameters)
            .Where(parameter => parameter.Name == property.Name && SymbolEqualityComparer.Default.Equals(parameter.Type, property.Type))
            .SelectMany(parameter => parameter.Marks(attribute)));

    /// <summary>Whether a type can be named in its whole assembly.</summary>
    public static bool IsVisible(INamedTypeSymbol type) => !type.IsFileLocal
        && (type.ContainingType is not { } outer || (type.DeclaredAccessibility >= Accessibility.Internal && IsVisible(outer)));

    /// <summary>A type as code names it.</summary>
    public static string CodeOf(ITypeSymbol type) => type.ToDisplayString(SymbolDisplayFormat.FullyQualifiedFormat);

    /// <summary>A type as people name it.</summary>
    public static string NameOf(ITypeSymbol type) => type.ToDisplayString(SymbolDisplayFormat.MinimallyQualifiedFormat);
}

using Microsoft.CodeAnalysis;

namespace Daybook.Analyzers.Locks;

/// <summary>A property or field that JSON reads back.</summary>
/// <param name="symbol">The property or field.</param>
/// <param name="type">Its type.</param>
/// <param name="parameter">The constructor parameter that sets it; null for none.</param>
internal sealed class EventMember(ISymbol symbol, ITypeSymbol type, IParameterSymbol? parameter)
{
    public ISymbol Symbol => symbol;

    public ITypeSymbol Type => type;

    public string StoredName =>
        TextOf(symbol, "JsonPropertyNameAttribute") ?? char.ToLowerInvariant(symbol.Name[0]) + symbol.Name.Substring(1);

    /// <summary>Whether the code expects values that lack it.</summary>
    public bool IsOptional => symbol is not (IPropertySymbol { IsRequired: true } or IFieldSymbol { IsRequired: true })
        && !symbol.Has("JsonRequiredAttribute")
        && (parameter is null or { HasExplicitDefaultValue: true } or { NullableAnnotation: NullableAnnotation.Annotated }
            or { NullableAnnotation: NullableAnnotation.None, Type.IsReferenceType: true });

    public static IEnumerable<EventMember> AllOf(INamedTypeSymbol owner)
    {
        var parameters = ConstructorOf(owner)?.Parameters ?? [];
        var members = Symbols.Inherited(owner).SelectMany(each => each.GetMembers()).Where(IsVisible)
            .GroupBy(member => member.Name).Select(same => same.First()).Where(member => !IsLeftOut(member));
        foreach (var member in members)
        {
            var given = parameters.FirstOrDefault(each => each.Name.Equals(member.Name, StringComparison.OrdinalIgnoreCase));
            if (given is not null || IsSet(member))
                yield return new EventMember(member, (member as IPropertySymbol)?.Type ?? ((IFieldSymbol)member).Type, given);
        }
    }

    /// <summary>The text that an attribute was given; null without that attribute.</summary>
    public static string? TextOf(ISymbol member, string attribute) =>
        member.Marks(attribute).FirstOrDefault()?.ConstructorArguments is [{ Value: string text }] ? text : null;

    private static bool IsVisible(ISymbol member) => !member.IsStatic && member switch
    {
        IPropertySymbol { IsIndexer: false } => member.DeclaredAccessibility == Accessibility.Public || member.Has("JsonIncludeAttribute"),
        IFieldSymbol => member.Has("JsonIncludeAttribute"),
        _ => false,
    };

    private static bool IsLeftOut(ISymbol member) => member.Has("JsonExtensionDataAttribute") || member.Marks("JsonIgnoreAttribute")
        .Any(mark => mark.NamedArguments.All(argument => argument.Key != "Condition" || argument.Value.Value is 1));

    private static bool IsSet(ISymbol member) => member is IFieldSymbol { IsReadOnly: false }
        || (member is IPropertySymbol { SetMethod: { } set }
            && (set.DeclaredAccessibility == Accessibility.Public || member.Has("JsonIncludeAttribute")))
        || member.Has("JsonObjectCreationHandlingAttribute");

    /// <summary>The constructor that JSON calls with arguments; null if it calls one without.</summary>
    private static IMethodSymbol? ConstructorOf(INamedTypeSymbol owner) =>
        owner.InstanceConstructors.FirstOrDefault(constructor => constructor.Has("JsonConstructorAttribute"))
        ?? (owner.InstanceConstructors.Where(each => each.DeclaredAccessibility == Accessibility.Public).ToList() is [var only]
            ? only : null);
}

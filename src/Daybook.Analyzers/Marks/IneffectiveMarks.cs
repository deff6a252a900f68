using Daybook.Core.Model;
using Microsoft.CodeAnalysis;

namespace Daybook.Analyzers.Marks;

/// <summary>Finds the attributes of Daybook that have no effect where they stand: see MarkAudit in Daybook.Core.</summary>
internal sealed class IneffectiveMarks(Compilation compilation, Conventions conventions)
{
    private readonly Lazy<SymbolRoles> _roles = new(() => new(compilation, conventions));

    /// <summary>Those that a type declares, each with its warning.</summary>
    public IEnumerable<(AttributeData Mark, string Warning)> In(INamedTypeSymbol owner) =>
        from site in owner.GetMembers().OfType<IMethodSymbol>()
            .Where(method => method.AssociatedSymbol is null && !method.IsImplicitlyDeclared)
            .SelectMany(method => method.Parameters).Concat<ISymbol>(owner.GetMembers().OfType<IPropertySymbol>()).Append(owner)
        from mark in site.GetAttributes()
        where mark.AttributeClass is { ContainingAssembly.Name: "Daybook.Abstractions" or "Daybook.Core" } && !IsOnModel(mark, owner)
        let warning = MarkRules.Judge(mark.AttributeClass!.Name, NameOf(site), UsesOf(site, owner, mark.AttributeClass.Name))
        where warning is not null
        select (mark, warning);

    /// <summary>DAYBOOK012 reports any other class with the attribute of a model.</summary>
    private static bool IsOnModel(AttributeData mark, INamedTypeSymbol owner) =>
        mark.AttributeClass!.Name == "BookModelAttribute" && owner.BaseType?.Name == "JsonSerializerContext";

    private static string NameOf(ISymbol site) => site switch
    {
        ITypeSymbol type => Symbols.NameOf(type),
        IParameterSymbol { ContainingSymbol: IMethodSymbol { MethodKind: not MethodKind.Constructor } method } =>
            $"{Symbols.NameOf(site.ContainingType)}.{method.Name}({site.Name})",
        _ => $"{Symbols.NameOf(site.ContainingType)}.{site.Name}",
    };

    private static MarkPlace PlaceOf(IParameterSymbol parameter) => parameter.Type.Name == "CommandContext" ? MarkPlace.Nowhere
        : parameter.Has("PreparedAttribute") ? MarkPlace.PreparedParameter : MarkPlace.StateParameter;

    private static MarkPlace PlaceOf(string name, INamedTypeSymbol type)
    {
        var members = Symbols.Inherited(type).SelectMany(owner => owner.GetMembers())
            .Where(each => each is IPropertySymbol { IsIndexer: false, ExplicitInterfaceImplementations.IsEmpty: true } or IFieldSymbol)
            .Where(each => !each.IsStatic).ToList();
        var named = members.FindAll(each => MarkRules.AreOneName(each.Name, name));
        var isConverted = type.Has("JsonConverterAttribute") || Symbols.ItemOf(type) is not null;
        if (named.Find(each => each is IPropertySymbol { GetMethod.DeclaredAccessibility: Accessibility.Public })
            is not IPropertySymbol property)
            return !isConverted && named.Count > 0 ? MarkPlace.OtherMember : MarkPlace.Nowhere;
        var hasSource = members.OfType<IPropertySymbol>().Any(each => !IsComputed(each) && SymbolRoles.IsPersonal(type, each.Name));
        return isConverted || property.Has("JsonExtensionDataAttribute") || (IsComputed(property) && !hasSource)
            ? MarkPlace.UnstoredProperty : MarkPlace.Property;
    }

    private static bool IsComputed(IPropertySymbol property) => property is { SetMethod: null, IsAbstract: false }
        && !property.DeclaringSyntaxReferences.IsEmpty && Symbols.FieldOf(property.OriginalDefinition) is null
        && !property.ContainingType.InstanceConstructors.SelectMany(constructor => constructor.Parameters)
            .Any(parameter => MarkRules.AreOneName(parameter.Name, property.Name));

    /// <summary>A type without a known role may be used by another project. Only what is wrong in every role is reported for it.</summary>
    private List<(MarkPlace, MarkRole)> UsesOf(ISymbol site, INamedTypeSymbol owner, string attribute)
    {
        if (site is IParameterSymbol parameter && UsesOf(parameter, attribute) is { } ofParameter)
            return ofParameter;
        if (site is IPropertySymbol { IsStatic: true } or IPropertySymbol { IsIndexer: true })
            return [(MarkPlace.Nowhere, MarkRole.None)];
        List<(MarkPlace, MarkRole)> uses = [.. _roles.Value.Of(owner).Select(use => (site is not ITypeSymbol ? PlaceOf(site.Name, use.Type)
            : SymbolEqualityComparer.Default.Equals(use.Type.OriginalDefinition, owner) ? MarkPlace.Type : MarkPlace.BaseType, use.Role))];
        if (uses.Count > 0)
            return uses;
        var isMisplaced = site is ITypeSymbol
            ? owner.IsAbstract && attribute is "EventTypeAttribute" or "ProjectionAttribute" or "ReactionAttribute"
            : owner.IsSealed && PlaceOf(site.Name, owner) == MarkPlace.Nowhere;
        return isMisplaced ? [(MarkPlace.Nowhere, MarkRole.None)] : [];
    }

    /// <returns>Null for the parameter of a constructor that may belong to a member.</returns>
    private List<(MarkPlace, MarkRole)>? UsesOf(IParameterSymbol parameter, string attribute)
    {
        var method = (IMethodSymbol)parameter.ContainingSymbol;
        if (method.MethodKind == MethodKind.Constructor)
        {
            return parameter.ContainingType.AllInterfaces.Any(i => i.Name == "IRequestHandler") ? [(PlaceOf(parameter), MarkRole.None)]
                : attribute is "KeyedByAttribute" or "FixedKeyAttribute" or "PreparedAttribute"
                    ? [(MarkPlace.Nowhere, MarkRole.None)] : null;
        }
        return !conventions.IsHandler(method) ? method.Name == "Handle" ? [] : [(MarkPlace.Nowhere, MarkRole.None)]
            : [(method.IsStatic && parameter.Ordinal > 0 ? PlaceOf(parameter) : MarkPlace.Nowhere, MarkRole.None)];
    }
}

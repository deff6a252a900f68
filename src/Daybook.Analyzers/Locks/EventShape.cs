using System.Globalization;
using Daybook.Analyzers.Models;
using Daybook.Core.Model;
using Microsoft.CodeAnalysis;

namespace Daybook.Analyzers.Locks;

/// <summary>Derives the shape of an event from its symbols, as ContractShapes in Daybook.Core does at run time.</summary>
internal sealed class EventShape
{
    private const int MaxDepth = 64; // as JSON's

    private static readonly SymbolDisplayFormat s_names = new(miscellaneousOptions: SymbolDisplayMiscellaneousOptions.UseSpecialTypes);

    private readonly Dictionary<ITypeSymbol, Shape> _objects = new(SymbolEqualityComparer.Default);
    private int _depth;

    /// <param name="type">The declared type of the values.</param>
    /// <param name="converter">The converter attribute of the member that holds them; null for none.</param>
    public Shape Of(ITypeSymbol type, AttributeData? converter = null)
    {
        if (Symbols.UnderlyingOf(type) is { } underlying)
            return Shape.Of(ShapeKind.Nullable, Of(underlying, converter));
        if (type.TypeKind == TypeKind.Enum)
            return OfEnum(type, converter ?? ConverterOf(type), isKey: false);
        if (converter is not null || _depth > MaxDepth)
            return Shape.Named(Shape.Any);
        _depth++;
        var shape = OfValue(type.WithNullableAnnotation(NullableAnnotation.None));
        _depth--;
        shape.IsStruct = type.IsValueType;
        return shape;
    }

    private Shape OfValue(ITypeSymbol type)
    {
        var name = type.ToDisplayString(s_names);
        if (ConverterOf(type) is not null)
            return Shape.Named(Scalars.Contains(name) ? Shape.Any : name);
        var item = (type as IArrayTypeSymbol)?.ElementType ?? (PlainTypes.AreStored(type) ? null : Symbols.ItemOf(type));
        if (item is INamedTypeSymbol { Name: "KeyValuePair", TypeArguments: [var key, var value] })
            return Shape.Of(ShapeKind.Map, Of(value), key.TypeKind == TypeKind.Enum ? OfEnum(key, ConverterOf(key), isKey: true) : Of(key));
        if (item is not null)
            return Shape.Of(ShapeKind.List, Of(item));
        if (type is INamedTypeSymbol named && !PlainTypes.IsOfFramework(type))
            return _objects.TryGetValue(type, out var known) ? known : OfObject(named);
        return Shape.Named(name.All(ShapeText.IsPlain) ? name : Shape.Any);
    }

    private Shape OfObject(INamedTypeSymbol type)
    {
        var shape = _objects[type] = new Shape(ShapeKind.Object) { IsAbstract = type.IsAbstract };
        foreach (var member in type.IsAbstract ? [] : EventMember.AllOf(type))
        {
            shape.Members.Add(new ShapeMember(member.StoredName, Of(member.Type, ConverterOf(member.Symbol)))
            {
                CodeName = member.Symbol.Name,
                IsOptional = member.IsOptional,
            });
        }
        foreach (var mark in type.Marks("JsonDerivedTypeAttribute"))
        {
            if (mark.ConstructorArguments is not [{ Value: ITypeSymbol derived }, { Value: { } name }])
                continue;
            shape.Discriminator = type.Marks("JsonPolymorphicAttribute").SelectMany(each => each.NamedArguments)
                .FirstOrDefault(argument => argument.Key == "TypeDiscriminatorPropertyName").Value.Value as string ?? "$type";
            var stored = Convert.ToString(name, CultureInfo.InvariantCulture);
            shape.Variants.Add(new ShapeMember(stored, Of(derived)) { CodeName = derived.Name });
        }
        return shape;
    }

    private static Shape OfEnum(ITypeSymbol type, AttributeData? converter, bool isKey)
    {
        if (converter is not null && converter.ConstructorArguments is not [{ Value: ITypeSymbol { Name: "JsonStringEnumConverter" } }])
            return Shape.Named(Shape.Any);
        var shape = new Shape(ShapeKind.Enum) { Name = type.Name };
        foreach (var field in type.GetMembers().OfType<IFieldSymbol>().Where(field => field.HasConstantValue))
        {
            var text = converter is not null ? EventMember.TextOf(field, "JsonStringEnumMemberNameAttribute") ?? field.Name
                : isKey ? field.Name : null;
            shape.Constants.Add(new ShapeConstant(field.Name, Convert.ToDecimal(field.ConstantValue, CultureInfo.InvariantCulture), text));
        }
        return shape.Constants.Count > 0 ? shape : Shape.Named(Shape.Any);
    }

    private static AttributeData? ConverterOf(ISymbol symbol) => symbol.GetAttributes().FirstOrDefault(
        mark => mark.AttributeClass is { } attribute && Symbols.Inherited(attribute).Any(type => type.Name == "JsonConverterAttribute"));
}

using System.Reflection;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Daybook.Core.Model;

/// <summary>Finds the facts of a shape of the running code.</summary>
internal sealed class ShapeInspector
{
    private readonly HashSet<Shape> _seen = [];
    private NullabilityInfoContext? _annotations;

    /// <summary>Sets the facts of all parts of a shape, and returns it.</summary>
    public static Shape Complete(Shape shape, bool isOfCustomSerializer = false)
    {
        var inspector = new ShapeInspector();
        inspector.Inspect(shape, null, null);
        if (isOfCustomSerializer && TypeReflection.IsSupported)
        {
            foreach (var part in inspector._seen.Where(part => part.Members.TrueForAll(member => member.Facts is not null)))
                CustomContracts.AddFacts(part);
        }
        return shape;
    }

    /// <param name="shape">The values.</param>
    /// <param name="numbers">The number handling of the member that holds them.</param>
    /// <param name="annotation">The nullable annotations of that member.</param>
    private void Inspect(Shape shape, JsonNumberHandling? numbers, NullabilityInfo? annotation)
    {
        shape = shape.Underlying;
        if (!_seen.Add(shape))
            return;
        var facts = shape.Facts = new() { Struct = shape.IsStruct, Abstract = shape.IsAbstract, Open = shape.KeepsUnknown };
        if (shape.Source?.Contract is not { } contract)
            return;
        if (shape.Kind == ShapeKind.Object)
            InspectObject(shape, contract, facts);
        else if (shape.Item is not null)
            InspectCollection(shape, contract, numbers ?? contract.NumberHandling, annotation);
        else if (shape.IsOpaque)
            facts.Samples = Samples.WrittenBy(shape.Source);
        else if (shape.Kind == ShapeKind.Named && Scalars.IsNumber(shape.Name))
            InspectNumber(shape, numbers ?? contract.Options.NumberHandling);
    }

    private static void InspectNumber(Shape shape, JsonNumberHandling handling)
    {
        var hasNames = handling.HasFlag(JsonNumberHandling.AllowNamedFloatingPointLiterals) && shape.Name is "Half" or "float" or "double";
        shape.Facts!.Quoted = hasNames || handling.HasFlag(JsonNumberHandling.WriteAsString);
        shape.Facts.Strict = !handling.HasFlag(JsonNumberHandling.AllowReadingFromString);
    }

    private void InspectCollection(Shape shape, JsonTypeInfo contract, JsonNumberHandling? numbers, NullabilityInfo? annotation)
    {
        var item = annotation?.ElementType ?? annotation?.GenericTypeArguments.LastOrDefault();
        item = item?.Type == contract.ElementType ? item : null;
        shape.Facts!.Base64 = contract.Kind == JsonTypeInfoKind.None;
        shape.Facts.Set = StoredContent.IsSet(contract.Type);
        shape.Facts.NullItems = item is null || item.Type.IsValueType || item.ReadState == NullabilityState.Unknown ? null
            : item.ReadState == NullabilityState.Nullable;
        Inspect(shape.Item!, shape.Item!.Underlying.Kind == ShapeKind.Named ? numbers : null, item);
        if (shape.Key is not null)
            Inspect(shape.Key, JsonNumberHandling.AllowReadingFromString, null);
    }

    private void InspectObject(Shape shape, JsonTypeInfo contract, ValueFacts facts)
    {
        facts.Closed = !shape.KeepsUnknown
            && (contract.UnmappedMemberHandling ?? contract.Options.UnmappedMemberHandling) == JsonUnmappedMemberHandling.Disallow;
        foreach (var property in contract.Properties.Where(each => each.Get is not null && shape.Unread.ContainsKey(each.Name)))
        {
            (facts.Computed ??= new(StringComparer.Ordinal))[property.Name] =
                ShapeText.Of(new ContractShapes(contract.Options).Of(property.PropertyType, property.CustomConverter));
        }
        foreach (var member in shape.Members)
            InspectMember(member, member.Property!, contract);
        foreach (var variant in shape.Variants)
        {
            var isNumbered = contract.PolymorphismOptions!.DerivedTypes.Any(
                derived => derived.DerivedType == variant.Shape.Source?.Type && derived.TypeDiscriminator is int);
            variant.Facts = new() { Code = variant.CodeName, Numbered = isNumbered };
            Inspect(variant.Shape, null, null);
        }
        Defaults.Record(shape);
    }

    private void InspectMember(ShapeMember member, JsonPropertyInfo property, JsonTypeInfo owner)
    {
        var annotation = AnnotationOf(property);
        var isAnnotated = !TypeReflection.IsSupported || annotation is { ReadState: not NullabilityState.Unknown };
        member.Facts = new()
        {
            Code = member.CodeName.Equals(member.Name, StringComparison.OrdinalIgnoreCase) ? null : member.CodeName,
            Null = property.PropertyType.IsValueType || !isAnnotated ? null
                : annotation is null ? property.IsGetNullable : annotation.ReadState == NullabilityState.Nullable,
            Optional = member.IsOptional,
            Required = member.IsRequired,
            Omitted = property.ShouldSerialize is not null || property.Get is null
                || owner.Options.DefaultIgnoreCondition == JsonIgnoreCondition.WhenWritingDefault
                || (owner.Options.DefaultIgnoreCondition == JsonIgnoreCondition.WhenWritingNull && !member.Shape.RejectsNull),
        };
        Inspect(member.Shape, property.NumberHandling ?? owner.NumberHandling, annotation);
    }

    /// <summary>Null for a member whose type is a type parameter, because the annotation of its argument is not in the metadata.</summary>
    private NullabilityInfo? AnnotationOf(JsonPropertyInfo property)
    {
        if (!TypeReflection.IsSupported)
            return null;
        return ShapeSource.Try(() => property.AttributeProvider switch
        {
            PropertyInfo declared when !IsOfTypeParameter(declared) => (_annotations ??= new()).Create(declared),
            FieldInfo { DeclaringType.IsGenericType: false } declared => (_annotations ??= new()).Create(declared),
            _ => null,
        });
    }

    private static bool IsOfTypeParameter(PropertyInfo property) => property.DeclaringType is { IsGenericType: true } owner
        && ((PropertyInfo)owner.GetGenericTypeDefinition().GetMemberWithSameMetadataDefinitionAs(property))
            .PropertyType.ContainsGenericParameters;
}

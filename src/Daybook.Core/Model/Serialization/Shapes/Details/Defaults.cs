using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Daybook.Core.Model;

/// <summary>Finds the values that members get when a stored object lacks them, by having the serializer read such an object.</summary>
internal static class Defaults
{
    private const int MaxChars = 1000;

    /// <summary>Sets <see cref="MemberFacts.Default"/> for the members of an object.</summary>
    public static void Record(Shape shape)
    {
        var members = shape.Members.FindAll(member => !member.IsRequired && (member.IsOptional || member.Facts!.Omitted));
        if (members.Count == 0)
            return;
        var (contract, made) = (shape.Source!.Contract!, TryMake(shape));
        foreach (var member in members)
        {
            if (Of(member, made) is { Length: <= MaxChars } json && IsConstant(contract, member.Property!, json))
                member.Facts!.Default = json;
        }
    }

    /// <summary>The JSON of a member's default in this process, constant or not; null if it is not known.</summary>
    public static string? Now(Shape owner, ShapeMember member) =>
        member.Facts?.Default ?? (owner.Source is null ? null : Of(member, TryMake(owner)));

    /// <summary>A constructor may reject missing arguments, and the serializer missing members.</summary>
    private static object? TryMake(Shape shape) => shape.Members.Exists(member => member.IsRequired)
        ? shape.Source!.TryRead(Samples.Example(shape, isFull: false))
        : shape.Source!.TryRead("{}") ?? shape.Source.TryRead(Samples.Example(shape, isFull: false));

    /// <summary>It ignores the member's converter and number handling, which may change while the value stays.</summary>
    private static string? Of(ShapeMember member, object? made) => ShapeSource.Try(() =>
    {
        var property = member.Property!;
        if (made is null && property.AssociatedParameter is not { HasDefaultValue: true })
            return null;
        var value = made is null ? property.AssociatedParameter!.DefaultValue : property.Get!(made);
        if (value is null)
            return made is null && member.Shape.RejectsNull ? null : "null";
        return Sorted(member.Shape, JsonSerializer.SerializeToElement(value, property.Options.GetTypeInfo(property.PropertyType)));
    });

    /// <summary>Each process enumerates sets and dictionaries in another order.</summary>
    private static string Sorted(Shape? shape, JsonElement value)
    {
        shape = shape?.Underlying;
        if (value.ValueKind == JsonValueKind.Object)
        {
            var members = value.EnumerateObject().Select(
                each => $"{Samples.Quote(each.Name)}:{Sorted(shape?.Item ?? shape?.Member(each.Name)?.Shape, each.Value)}");
            return $"{{{string.Join(',', members.Order(StringComparer.Ordinal))}}}";
        }
        if (value.ValueKind != JsonValueKind.Array)
            return value.GetRawText();
        var items = value.EnumerateArray().Select(item => Sorted(shape?.Item, item));
        return $"[{string.Join(',', shape is { Kind: ShapeKind.List, Facts.Set: false } ? items : items.Order(StringComparer.Ordinal))}]";
    }

    private static bool IsConstant(JsonTypeInfo owner, JsonPropertyInfo property, string json)
    {
        if (owner.OnDeserializing is not null || owner.OnDeserialized is not null)
            return false;
        if (TypeReflection.IsSupported && DeclaresAnother(owner, property, json))
            return false;
        if (TypeReflection.IsSupported && IsProved(owner, property))
            return true;
        // Without a proof, only a value that the declaration states is trusted.
        return property.AssociatedParameter is { HasDefaultValue: true } parameter && json == ShapeSource.Try(
            () => JsonSerializer.Serialize(parameter.DefaultValue, property.Options.GetTypeInfo(property.PropertyType)));
    }

    /// <summary>The serializer skips a struct's constructor, so code and JSON can disagree about a member that is left out.</summary>
    [RequiresUnreferencedCode(TypeReflection.Needed)]
    private static bool DeclaresAnother(JsonTypeInfo owner, JsonPropertyInfo property, string json)
    {
        if (!owner.Type.IsValueType || property.AttributeProvider is not MemberInfo member)
            return false;
        var type = property.Options.GetTypeInfo(property.PropertyType);
        return owner.Type.GetConstructors().SelectMany(constructor => constructor.GetParameters())
            .Where(each => each.HasDefaultValue && member.Name.Equals(each.Name, StringComparison.OrdinalIgnoreCase))
            .Select(each => ShapeSource.Try(() => JsonSerializer.Serialize(each.DefaultValue, type)))
            .Any(declared => declared is not null && declared != json);
    }

    [RequiresUnreferencedCode(TypeReflection.Needed)]
    [RequiresDynamicCode(TypeReflection.Needed)]
    private static bool IsProved(JsonTypeInfo owner, JsonPropertyInfo property) => property.AttributeProvider is MemberInfo member
        && (owner.ConstructorAttributeProvider is ConstructorInfo || owner.Type.IsValueType)
        && ShapeSource.Try(() => new ConstantCode().Initializes(owner.ConstructorAttributeProvider as ConstructorInfo, member));
}

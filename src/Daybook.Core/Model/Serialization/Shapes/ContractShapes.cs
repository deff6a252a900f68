using System.Collections.Frozen;
using System.Globalization;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Daybook.Core.Model;

/// <summary>Derives a shape from the serializer's contract. It needs no reflection, so a native program gets the same shape.</summary>
internal sealed class ContractShapes(JsonSerializerOptions options)
{
    private static readonly FrozenDictionary<Type, string> s_keywords = new Dictionary<Type, string>
    {
        [typeof(bool)] = "bool", [typeof(char)] = "char", [typeof(string)] = "string", [typeof(sbyte)] = "sbyte", [typeof(byte)] = "byte",
        [typeof(short)] = "short", [typeof(ushort)] = "ushort", [typeof(int)] = "int", [typeof(uint)] = "uint", [typeof(long)] = "long",
        [typeof(ulong)] = "ulong", [typeof(float)] = "float", [typeof(double)] = "double", [typeof(decimal)] = "decimal",
    }.ToFrozenDictionary();

    private readonly Dictionary<Type, Shape> _objects = [];
    private readonly HashSet<Type> _collections = [];

    /// <summary>Whether one of the shapes made so far contains an enum.</summary>
    public bool HasEnums { get; private set; }

    /// <summary>Whether one of them has a member that holds a value, but that JSON cannot set.</summary>
    public bool HasUnsettable => _objects.Values.Any(shape => shape.Unread.ContainsValue(true));

    /// <param name="type">The declared type of the values.</param>
    /// <param name="converter">The converter of the property that holds them; null for none.</param>
    public Shape Of(Type type, JsonConverter? converter = null)
    {
        var underlying = Nullable.GetUnderlyingType(type);
        var shape = (underlying ?? type).IsEnum ? OfEnum(type, underlying ?? type, converter)
            : converter is null && options.ContractOf(underlying ?? type) is { } contract ? Of(contract)
            : Shape.Named(Shape.Any);
        shape.IsStruct = type.IsValueType && shape.Kind != ShapeKind.Enum && !Scalars.Contains(shape.Name);
        shape.Source ??= new(converter is null ? underlying ?? type : type, converter, options);
        return underlying is null ? shape : Shape.Of(ShapeKind.Nullable, shape);
    }

    private Shape Of(JsonTypeInfo contract)
    {
        if (contract.Kind == JsonTypeInfoKind.Object)
            return _objects.GetValueOrDefault(contract.Type) ?? OfObject(contract);
        if (contract.Kind == JsonTypeInfoKind.None)
            return OfSingle(contract);
        if (!_collections.Add(contract.Type))
            return Shape.Named(Shape.Any); // a collection that contains itself
        var key = contract.KeyType is { } keyType ? OfKey(keyType) : null;
        var shape = Shape.Of(key is null ? ShapeKind.List : ShapeKind.Map, Of(contract.ElementType!), key);
        _collections.Remove(contract.Type);
        return shape;
    }

    private static Shape OfSingle(JsonTypeInfo contract)
    {
        var type = contract.Type;
        var name = s_keywords.GetValueOrDefault(type) ?? string.Concat(type.Name.TakeWhile(ShapeText.IsPlain));
        if (contract.Converter.GetType().Assembly != typeof(JsonSerializer).Assembly)
            return Shape.Named(name.Length == 0 || Scalars.Contains(name) ? Shape.Any : name);
        return type == typeof(byte[]) || type == typeof(ReadOnlyMemory<byte>) || type == typeof(Memory<byte>)
            ? Shape.Of(ShapeKind.List, Shape.Named("byte"))
            : Shape.Named(name.Length == 0 ? Shape.Any : name);
    }

    private Shape OfObject(JsonTypeInfo contract)
    {
        var shape = _objects[contract.Type] = new Shape(ShapeKind.Object) { IsAbstract = contract.Type.IsAbstract };
        foreach (var property in shape.IsAbstract ? [] : contract.Properties)
        {
            if (property.IsExtensionData)
                shape.KeepsUnknown = true;
            else if (IsRead(contract, property))
                shape.Members.Add(MemberOf(property));
            else
                shape.Unread[property.Name] = property.Get is not null && HoldsValue(property);
        }
        foreach (var derived in contract.PolymorphismOptions?.DerivedTypes.Where(derived => derived.TypeDiscriminator is not null) ?? [])
        {
            shape.Discriminator = contract.PolymorphismOptions!.TypeDiscriminatorPropertyName;
            var name = Convert.ToString(derived.TypeDiscriminator, CultureInfo.InvariantCulture)!;
            shape.Variants.Add(new ShapeMember(name, Of(derived.DerivedType)) { CodeName = derived.DerivedType.Name });
        }
        return shape;
    }

    private ShapeMember MemberOf(JsonPropertyInfo property) => new(property.Name, Of(property.PropertyType, property.CustomConverter))
    {
        CodeName = DeclarationOf(property)?.Name ?? property.Name,
        Property = property,
        IsRequired = property.IsRequired,
        IsOptional = !property.IsRequired
            && property.AssociatedParameter is null or { IsMemberInitializer: true } or { HasDefaultValue: true } or { IsNullable: true },
    };

    /// <summary>Writes each member, because a converter may store it under any name or number.</summary>
    private Shape OfEnum(Type declared, Type type, JsonConverter? converter)
    {
        var contract = new ShapeSource(declared, converter, options).Contract;
        var shape = new Shape(ShapeKind.Enum) { Name = type.Name };
        foreach (var (name, value, number) in ConstantsOf(type))
        {
            var stored = contract is null ? default : TryWrite(value, contract);
            if (stored.ValueKind == JsonValueKind.String)
                shape.Constants.Add(new ShapeConstant(name, number, stored.GetString()));
            else if (stored.ValueKind == JsonValueKind.Number && stored.TryGetDecimal(out var written))
                shape.Constants.Add(new ShapeConstant(name, written, null));
        }
        HasEnums |= shape.Constants.Count > 0;
        return shape.Constants.Count > 0 ? shape : Shape.Named(Shape.Any);
    }

    /// <summary>The keys of a dictionary are strings, so an enum is stored by name.</summary>
    private Shape OfKey(Type type)
    {
        if (Of(type) is not { Kind: ShapeKind.Enum } value)
            return Of(type);
        var key = new Shape(ShapeKind.Enum) { Name = value.Name };
        key.Constants.AddRange(value.Constants.Select(each => new ShapeConstant(each.Name, each.Number, each.Text ?? each.Name)));
        return key;
    }

    private static IEnumerable<(string Name, object Value, decimal Number)> ConstantsOf(Type type) =>
        Enum.GetNames(type).Zip(Enum.GetValuesAsUnderlyingType(type).Cast<object>(),
            (name, number) => (name, Enum.ToObject(type, number), Convert.ToDecimal(number, CultureInfo.InvariantCulture)));

    private static JsonElement TryWrite(object value, JsonTypeInfo contract)
    {
        try
        {
            return JsonSerializer.SerializeToElement(value, contract);
        }
        catch (Exception e) when (e is not OutOfMemoryException) // a converter of the application
        {
            return default;
        }
    }

    private static bool IsRead(JsonTypeInfo contract, JsonPropertyInfo property) =>
        property.Set is not null || (property.Get is not null && contract.Reads(property));

    private static bool HoldsValue(JsonPropertyInfo property) => DeclarationOf(property) is PropertyInfo declared
        && (declared.SetMethod is not null || declared.GetMethod?.IsDefined(typeof(CompilerGeneratedAttribute), inherit: false) == true);

    private static MemberInfo? DeclarationOf(JsonPropertyInfo property) =>
        TypeReflection.IsSupported ? property.AttributeProvider as MemberInfo : null;
}

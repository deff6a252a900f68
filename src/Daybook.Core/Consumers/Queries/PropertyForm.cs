using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Daybook.Projections.Queries;

/// <summary>How one property is serialized, including its own converter, and how its values therefore compare.</summary>
internal sealed class PropertyForm
{
    private static readonly ConditionalWeakTable<object, PropertyForm> s_known = [];

    private static readonly Type[] s_oneText =
    [
        typeof(string), typeof(bool), typeof(Guid), typeof(DateOnly), typeof(TimeOnly), typeof(TimeSpan), typeof(Version), typeof(Int128),
        typeof(UInt128),
    ];

    private readonly JsonTypeInfo _info;

    private PropertyForm(JsonTypeInfo info, bool hasOwnConverter)
    {
        _info = info;
        Type = QueryExpressions.Plain(info.Type);
        IsBuiltIn = !hasOwnConverter && HasBuiltInConverter(info)
            && info.Options.TryGetTypeInfo(Type, out var underlying) && HasBuiltInConverter(underlying);
        // A converter may write a time as a number, or a number in hexadecimal.
        var (sample, kind, plain) = PropertySamples.Typical(Type);
        var written = sample is null ? default : TryWrite(sample);
        var isPlain = plain is not null && QueryValue.Parse(QueryValue.TextOf(written), kind) == QueryValue.Parse(plain, kind);
        Kind = written.ValueKind == JsonValueKind.Number ? QueryValueKind.Number : isPlain ? kind : QueryValueKind.Text;
        HasOrder = isPlain || Kind == QueryValueKind.Number || Type == typeof(string);
        KeepsOrder = HasOrder && (IsBuiltIn || SortsSamples());
        KeepsNull = (Type == info.Type && Type.IsValueType) || QueryValue.TextOf(TryWrite(null)) is null;
        AllowsNaN = PropertySamples.NaN(Type) is { } notANumber && QueryValue.TextOf(TryWrite(notANumber)) == "NaN";
        IndexKind = sample is null && !IsBuiltIn && Type != typeof(string) && WritesOnlyNumbers() ? QueryValueKind.Number : Kind;
        HasOneJson = Kind == QueryValueKind.Text || (written.ValueKind == JsonValueKind.Number && !AllowsNaN);
    }

    /// <summary>The property's type, without <see cref="Nullable{T}"/>.</summary>
    public Type Type { get; }

    public QueryValueKind Kind { get; }

    /// <summary>How an index compares the values. A typed id that is written as a number is compared as one, but has no order.</summary>
    public QueryValueKind IndexKind { get; }

    /// <summary>False for objects and collections.</summary>
    public bool IsSingleValue => _info.Kind == JsonTypeInfoKind.None;

    /// <summary>Whether no converter of the application is involved.</summary>
    public bool IsBuiltIn { get; }

    /// <summary>Whether it is an integer or an enum that is written as exactly that number.</summary>
    public bool IsPlainInteger => IsBuiltIn && Kind == QueryValueKind.Number && IsInteger(Type);

    /// <summary>Whether queries may sort by it and compare it with ranges.</summary>
    public bool HasOrder { get; }

    /// <summary>Whether the serialized values sort as the values do.</summary>
    public bool KeepsOrder { get; }

    /// <summary>False if a converter writes null as something else.</summary>
    public bool KeepsNull { get; }

    public bool AllowsNaN { get; }

    /// <summary>Whether values that compare as equal are also equal as JSON. Times, and numbers in quotes, are not.</summary>
    public bool HasOneJson { get; }

    /// <summary>Whether it is an enum that is written by name or number, with a converter of System.Text.Json.</summary>
    public bool IsPlainEnum => Type.IsEnum && _info.Options.TryGetTypeInfo(Type, out var info) && HasBuiltInConverter(info)
        && HasBuiltInConverter(_info);

    public bool IsList => _info.Kind == JsonTypeInfoKind.Enumerable;

    /// <summary>Whether it is a dictionary whose keys are texts that are written as they are.</summary>
    public bool HasPlainKeys => _info.KeyType == typeof(string) && _info.Options.DictionaryKeyPolicy is null
        && _info.Options.TryGetTypeInfo(typeof(string), out var key) && HasBuiltInConverter(key);

    /// <summary>The form of a list's elements or a dictionary's values; null unless the JSON holds just those.</summary>
    public PropertyForm? Element => IsBuiltIn && _info is { ElementType: { } type, PolymorphismOptions: null, NumberHandling: null }
        && _info.Options.ReferenceHandler is null && _info.Options.TryGetTypeInfo(type, out var element) ? Of(element) : null;

    /// <summary>The JSON of an empty collection.</summary>
    public JsonElement Empty => JsonElement.Parse(IsList ? "[]" : "{}");

    public static PropertyForm Of(MemberJson member) => s_known.GetValue(member.Property,
        _ => new(OptionsOf(member).GetTypeInfo(member.Property.PropertyType), member.Property.CustomConverter is not null));

    public static PropertyForm Of(JsonTypeInfo type) => s_known.GetValue(type, _ => new(type, hasOwnConverter: false));

    /// <summary>Whether equal values of a type cannot differ in any way, as 1.0 and 1.00 or one time in two zones do.</summary>
    public static bool HasOneText(Type type) => IsInteger(type) || s_oneText.Contains(type);

    public JsonElement Write(object? value) => JsonSerializer.SerializeToElement(value, _info);

    /// <summary>Returns null if the converter does not accept the JSON.</summary>
    public object? TryRead(JsonElement written)
    {
        try
        {
            return written.Deserialize(_info);
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            return null;
        }
    }

    private static bool IsInteger(Type type) => Type.GetTypeCode(type) is >= TypeCode.Char and <= TypeCode.UInt64;

    private static bool HasBuiltInConverter(JsonTypeInfo info) => info.Converter.GetType().Assembly == typeof(JsonSerializer).Assembly;

    private static JsonSerializerOptions OptionsOf(MemberJson member)
    {
        var (json, numbers) = (member.Property.Options, member.Property.NumberHandling ?? member.Owner.NumberHandling);
        if (member.Property.CustomConverter is null && numbers is null)
            return json;
        json = new JsonSerializerOptions(json) { NumberHandling = numbers ?? json.NumberHandling };
        if (member.Property.CustomConverter is { } converter)
            json.Converters.Insert(0, converter);
        json.MakeReadOnly();
        return json;
    }

    private JsonElement TryWrite(object? sample)
    {
        try
        {
            return Write(sample);
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            return default; // its converter does not accept every value
        }
    }

    /// <summary>No value of an application's type is known, so its converter is asked to read some.</summary>
    private bool WritesOnlyNumbers()
    {
        var kinds = Enumerable.Range(0, 19).Select(zeros => "1" + new string('0', zeros)).Append("\"a\"")
            .Select(json => TryRead(JsonElement.Parse(json))).OfType<object>().Select(value => TryWrite(value).ValueKind).ToList();
        return kinds.Contains(JsonValueKind.Number) && !kinds.Contains(JsonValueKind.String);
    }

    /// <summary>Compares the order of written samples with the order of the values that are read from them.</summary>
    private bool SortsSamples()
    {
        var plain = PlainText.KindOf(Type);
        var samples = (
            from written in PropertySamples.Several(Type).Select(TryWrite)
            let value = TryRead(written)
            where value is not null
            select (Json: QueryValue.Parse(QueryValue.TextOf(written), Kind), Value: QueryValue.Parse(PlainText.Of(value, plain), plain)))
            .ToList();
        return samples.TrueForAll(x => x is { Json: not null, Value: not null }) && samples.TrueForAll(x => samples.TrueForAll(y =>
            Math.Sign(QueryValue.Compare(x.Json!.Value, y.Json!.Value)) == Math.Sign(QueryValue.Compare(x.Value!.Value, y.Value!.Value))));
    }
}

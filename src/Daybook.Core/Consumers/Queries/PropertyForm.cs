using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Daybook.Projections.Queries;

/// <summary>How one property is serialized, including its own converter, and how its values therefore compare.</summary>
internal sealed class PropertyForm
{
    private static readonly ConditionalWeakTable<JsonPropertyInfo, PropertyForm> s_known = [];

    private static readonly DateTimeOffset s_time = new(2001, 2, 3, 4, 5, 6, TimeSpan.FromHours(7));

    private static readonly object[] s_numbers =
    [
        (byte)17, (sbyte)17, (short)17, (ushort)17, 17, 17u, 17L, 17ul, (Int128)17, (UInt128)17, (Half)17f, 17f, 17d, 17m,
    ];

    /// <summary>Samples of the types whose usual JSON sorts as their values do. A converter may write another format.</summary>
    private static readonly (object Value, string Text)[] s_orderedTexts =
    [
        ('a', "a"), (true, "true"), (new DateOnly(2001, 2, 3), "2001-02-03"), (new TimeOnly(16, 5, 6), "16:05:06"),
        (new Guid("0123abcd-0001-0002-0003-000000000004"), "0123abcd-0001-0002-0003-000000000004"),
    ];

    private readonly JsonTypeInfo _info;

    private PropertyForm(JsonPropertyInfo property)
    {
        var json = property.Options;
        if (property.CustomConverter is not null || property.NumberHandling is not null)
        {
            json = new JsonSerializerOptions(json) { NumberHandling = property.NumberHandling ?? json.NumberHandling };
            if (property.CustomConverter is { } converter)
                json.Converters.Insert(0, converter);
            json.MakeReadOnly();
        }
        _info = json.GetTypeInfo(property.PropertyType);
        Type = Nullable.GetUnderlyingType(property.PropertyType) ?? property.PropertyType;
        var (sample, kind, plain) = Sample();
        var written = TryWrite(sample);
        var isPlain = plain is not null && QueryValue.Parse(QueryValue.TextOf(written), kind) == QueryValue.Parse(plain, kind);
        Kind = written.ValueKind == JsonValueKind.Number ? QueryValueKind.Number : isPlain ? kind : QueryValueKind.Text;
        HasOrder = isPlain || Kind == QueryValueKind.Number || Type == typeof(string);
    }

    /// <summary>The property's type, without <see cref="Nullable{T}"/>.</summary>
    public Type Type { get; }

    public QueryValueKind Kind { get; }

    /// <summary>Whether the serialized values sort as the values do.</summary>
    public bool HasOrder { get; }

    public static PropertyForm Of(JsonPropertyInfo property) => s_known.GetValue(property, static info => new PropertyForm(info));

    public JsonElement Write(object value) => JsonSerializer.SerializeToElement(value, _info);

    /// <summary>Serializes a sample, because a converter may write a time as a number, or a number in hexadecimal.</summary>
    private JsonElement TryWrite(object? sample)
    {
        try
        {
            return sample is null ? default : Write(sample);
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            return default; // its converter does not accept every value
        }
    }

    private (object? Value, QueryValueKind Kind, string? Plain) Sample()
    {
        if (Type == typeof(DateTimeOffset))
            return (s_time, QueryValueKind.Instant, "2001-02-03T04:05:06+07:00");
        if (Type == typeof(DateTime))
            return (s_time.UtcDateTime, QueryValueKind.ClockTime, "2001-02-02T21:05:06");
        if (Type.IsEnum && Enum.GetValuesAsUnderlyingType(Type) is { Length: > 0 } values)
            return (Enum.ToObject(Type, values.GetValue(0)!), QueryValueKind.Text, null);
        if (Array.Find(s_numbers, number => number.GetType() == Type) is { } sample)
            return (sample, QueryValueKind.Number, "17");
        var (value, text) = Array.Find(s_orderedTexts, known => known.Value.GetType() == Type);
        return (value, QueryValueKind.Text, text);
    }
}

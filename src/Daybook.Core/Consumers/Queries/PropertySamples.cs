using System.Globalization;

namespace Daybook.Projections.Queries;

/// <summary>Values that show what the converter of a property does.</summary>
internal static class PropertySamples
{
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

    private static readonly string[] s_texts = ["", "0", "A", "Az", "B", "Z", "a", "ab", "b", "z", "é"];
    private static readonly double[] s_steps = [-100, -17, -1, 0, 0.25, 1, 2, 9, 10, 17, 100, 1000, 100_000];
    private static readonly object[] s_notNumbers = [double.NaN, float.NaN, Half.NaN];

    /// <summary>One value, how it compares, and its JSON without a converter if that sorts.</summary>
    public static (object? Value, QueryValueKind Kind, string? Plain) Typical(Type type)
    {
        if (type == typeof(DateTimeOffset))
            return (s_time, QueryValueKind.Instant, "2001-02-03T04:05:06+07:00");
        if (type == typeof(DateTime))
            return (s_time.UtcDateTime, QueryValueKind.ClockTime, "2001-02-02T21:05:06");
        if (type.IsEnum)
            return (Several(type).FirstOrDefault(), QueryValueKind.Text, null);
        if (Array.Find(s_numbers, number => number.GetType() == type) is { } sample)
            return (sample, QueryValueKind.Number, "17");
        var (value, text) = Array.Find(s_orderedTexts, known => known.Value.GetType() == type);
        return (value, QueryValueKind.Text, text);
    }

    /// <summary>Values to check a converter's order with.</summary>
    public static IEnumerable<object> Several(Type type)
    {
        if (type.IsEnum)
            return Enum.GetValuesAsUnderlyingType(type).Cast<object>().Select(value => Enum.ToObject(type, value));
        if (type == typeof(DateTimeOffset))
            return s_steps.Select(hours => (object)s_time.AddHours(hours).ToOffset(TimeSpan.FromHours((int)-hours % 11)));
        if (type == typeof(DateTime))
            return s_steps.Select(days => (object)s_time.UtcDateTime.AddDays(days));
        if (type == typeof(DateOnly))
            return s_steps.Select(days => (object)DateOnly.FromDateTime(s_time.UtcDateTime.AddDays(days)));
        if (type == typeof(bool))
            return [false, true];
        return type == typeof(string) ? s_texts : s_steps.Select(number => Nearest(number, type)).OfType<object>();
    }

    public static object? NaN(Type type) => Array.Find(s_notNumbers, value => value.GetType() == type);

    /// <summary>The value of a numeric type that is closest to a number; null if the number is out of its range.</summary>
    public static object? Nearest(object number, Type type)
    {
        if (!NumberCasts.IsNumber(type))
            return null;
        try
        {
            var culture = CultureInfo.InvariantCulture;
            var value = Convert.ChangeType(number, type == typeof(char) ? TypeCode.UInt16 : Type.GetTypeCode(type), culture);
            return value is float.PositiveInfinity or float.NegativeInfinity ? null
                : type.IsEnum ? Enum.ToObject(type, value)
                : type == typeof(char) ? Convert.ToChar(value, culture) : value;
        }
        catch (Exception error) when (error is OverflowException or InvalidCastException)
        {
            return null;
        }
    }
}

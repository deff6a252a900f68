using System.Globalization;

namespace Daybook.Projections.Queries;

/// <summary>Writes values without their converters, as text that <see cref="QueryValue"/> orders as C# orders them.</summary>
internal static class PlainText
{
    public static QueryValueKind KindOf(Type type) =>
        type == typeof(DateTimeOffset) ? QueryValueKind.Instant
        : type == typeof(DateTime) ? QueryValueKind.ClockTime
        : type == typeof(string) || type == typeof(char) || type == typeof(bool) || type == typeof(Guid) || type == typeof(DateOnly)
            || type == typeof(TimeOnly) ? QueryValueKind.Text
        : QueryValueKind.Number;

    public static string Of(object value, QueryValueKind kind) => value switch
    {
        _ when kind == QueryValueKind.Number => IsNaN(value) ? QueryValue.Least : OfNumber(value),
        DateTimeOffset or DateTime or DateOnly or TimeOnly => ((IFormattable)value).ToString("O", CultureInfo.InvariantCulture),
        bool flag => flag ? "true" : "false",
        _ => Convert.ToString(value, CultureInfo.InvariantCulture)!,
    };

    public static string OfNumber(object value) => value switch
    {
        Enum named => named.ToString("D"),
        char letter => ((int)letter).ToString(CultureInfo.InvariantCulture),
        _ => Convert.ToString(value, CultureInfo.InvariantCulture)!,
    };

    public static bool IsNaN(object value) => value is double.NaN or float.NaN || (value is Half half && Half.IsNaN(half));
}

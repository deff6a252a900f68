using System.Globalization;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace Daybook.Projections.Queries;

/// <summary>A value of any <see cref="QueryValueKind"/>, in a form that compares as the value does in PostgreSQL.</summary>
/// <param name="Sign">-1, 0 or 1 for a number; 2 for null; otherwise 0.</param>
/// <param name="Magnitude">The position of a number's first digit, or the ticks of a time.</param>
/// <param name="Text">A text, or the significant digits of a number.</param>
internal readonly partial record struct QueryValue(int Sign, long Magnitude, string Text)
{
    /// <summary>A number below all others, which is where C# sorts NaN. Sinks never get it.</summary>
    public const string Least = "-NaN";

    private static readonly QueryValue s_null = new(2, 0, "");

    public bool IsNull => this == s_null;

    /// <summary>A finite number with an exponent. PostgreSQL writes hundreds of zeros instead.</summary>
    public string Scientific => string.Create(CultureInfo.InvariantCulture, $"{(Sign < 0 ? "-" : "")}0.{Text}0e{Magnitude}");

    /// <summary>A JSON value as text, as PostgreSQL's operator <c>#>></c> returns it.</summary>
    public static string? TextOf(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.Null or JsonValueKind.Undefined => null,
        JsonValueKind.String => value.GetString(),
        _ => value.GetRawText(),
    };

    /// <summary>Returns null if the text is not a value of that kind.</summary>
    public static QueryValue? Parse(string? text, QueryValueKind kind) => text is null ? s_null : kind switch
    {
        QueryValueKind.Text => new QueryValue(0, 0, text),
        QueryValueKind.Number => ParseNumber(text),
        _ => ParseTime(text, kind),
    };

    public static int Compare(QueryValue x, QueryValue y)
    {
        if (x.Sign != y.Sign)
            return x.Sign.CompareTo(y.Sign);
        var order = x.Magnitude != y.Magnitude ? x.Magnitude.CompareTo(y.Magnitude) : CodePointOrder.Instance.Compare(x.Text, y.Text);
        return x.Sign < 0 ? -order : order;
    }

    private static QueryValue? ParseNumber(string text)
    {
        if (text is "NaN" or Least or "Infinity" or "-Infinity")
            return new QueryValue(text[0] == '-' ? -1 : 1, text is "NaN" or Least ? long.MaxValue : int.MaxValue, "");
        if (Number().Match(text) is not { Success: true, Groups: var parts })
            return null;
        var digits = (parts[1].Value + parts[2].Value).TrimStart('0');
        var exponent = parts[3].Success ? int.Parse(parts[3].ValueSpan, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture) : 0;
        return digits.Length == 0
            ? new QueryValue(0, 0, "")
            : new QueryValue(text[0] == '-' ? -1 : 1, digits.Length - parts[2].Length + exponent, digits.TrimEnd('0'));
    }

    private static QueryValue? ParseTime(string text, QueryValueKind kind) =>
        Time().IsMatch(text) && DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var at)
            ? new QueryValue(0, kind == QueryValueKind.Instant ? at.UtcTicks : at.Ticks, "")
            : null;

    [GeneratedRegex(@"\A-?([0-9]{1,400})(?:\.([0-9]{1,400}))?(?:[eE]([+-]?[0-9]{1,3}))?\z")]
    private static partial Regex Number();

    [GeneratedRegex(@"\A[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}(?::[0-9]{2}(?:\.[0-9]{1,7})?)?(?:Z|[+-][0-9]{2}:[0-9]{2})?\z")]
    private static partial Regex Time();
}

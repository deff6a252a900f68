using System.Diagnostics;
using System.Diagnostics.Metrics;
using System.Globalization;
using System.Net;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Microsoft.Extensions.Logging;

namespace Daybook.Core.Model;

/// <summary>Describes single values of .NET by a text that is the same in every process.</summary>
internal static class ValueText
{
    /// <summary>The text of a number, string or time; null for any other value.</summary>
    public static string? Of(object? value) => value switch
    {
        DateTime or DateTimeOffset or DateOnly or TimeOnly => ((IFormattable)value).ToString("O", CultureInfo.InvariantCulture),
        string or decimal or Enum or TimeSpan or Guid => Convert.ToString(value, CultureInfo.InvariantCulture),
        _ => value?.GetType().IsPrimitive == true ? Convert.ToString(value, CultureInfo.InvariantCulture) : null,
    };

    /// <summary>The text of a value whose fields are caches; null for any other value.</summary>
    public static string? OfKnown(object value) => value switch
    {
        Uri uri => uri.OriginalString,
        Regex pattern => $"{pattern.Options} {pattern}",
        CultureInfo culture => $"{culture.Name} {OfKnown(culture.NumberFormat)} {culture.DateTimeFormat.ShortDatePattern}",
        NumberFormatInfo format => $"{format.NumberDecimalSeparator} {format.NumberGroupSeparator} {format.CurrencySymbol}",
        CompareInfo order => order.Name,
        TimeZoneInfo zone => $"{zone.Id} {zone.BaseUtcOffset}",
        Encoding encoding => encoding.WebName,
        JsonElement { ValueKind: JsonValueKind.Undefined } => "",
        JsonElement element => element.GetRawText(),
        JsonDocument document => document.RootElement.GetRawText(),
        JsonNode node => node.ToJsonString(),
        Type or StringBuilder or IPAddress => value.ToString(),
        _ => null,
    };

    /// <summary>Whether a value only observes or synchronizes, so that no result depends on it.</summary>
    public static bool HoldsNoData(object value) => value is ILogger or ILoggerFactory or Meter or Instrument or ActivitySource
        || value.GetType() is { Namespace: "System.Threading", IsGenericType: false };
}

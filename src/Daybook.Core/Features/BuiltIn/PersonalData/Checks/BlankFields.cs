using System.Text.Json;

namespace Daybook.Core.Features;

/// <summary>The fields of a redaction that blanks members of an event. A time or an id gets its default, which its type can read.</summary>
internal static class BlankFields
{
    private const string NoId = "00000000-0000-0000-0000-000000000000";
    private const string NoDate = "0001-01-01";
    private const string NoInstant = "0001-01-01T00:00:00Z";
    private const string NoTime = "00:00:00";

    private static readonly string[] s_blanks =
        ["", "[redacted]", NoId, NoDate, NoInstant, NoTime, "0001-01-01T00:00:00", "0001-01-01T00:00:00+00:00"];

    public static RedactedField[] Of(RecordedEvent recorded, string[] members)
    {
        var body = JsonElement.Parse(recorded.Data.Span);
        return [.. members.SelectMany(name => Of(name, body.GetProperty(name)))];
    }

    /// <summary>Whether a value has nothing but what a redaction leaves.</summary>
    public static bool IsBlank(JsonElement value) => ValuesIn("", value).All(each => each.Value.ValueKind switch
    {
        JsonValueKind.String => Array.Exists(s_blanks, each.Value.ValueEquals),
        JsonValueKind.Number => each.Value.TryGetDouble(out var number) && number == 0,
        var kind => kind != JsonValueKind.True,
    });

    private static List<RedactedField> Of(string name, JsonElement member)
    {
        var fields = ValuesIn(Step(name), member).Where(each => !IsBlank(each.Value))
            .Select(each => new RedactedField(each.Pointer, DefaultOf(each.Value))).ToList();
        return fields.Exists(field => field.Replacement is not null) ? fields : [new(name.AsSpan().ContainsAny("./*") ? Step(name) : name)];
    }

    private static string? DefaultOf(JsonElement value) => value.ValueKind != JsonValueKind.String ? null
        : value.TryGetGuid(out _) ? NoId
        : string.Concat(value.GetString()!.Take(11).Select(c => char.IsAsciiDigit(c) ? '0' : c)) switch
        {
            "0000-00-00" => NoDate,
            "0000-00-00T" => NoInstant,
            var form when form.Contains("00:00:00", StringComparison.Ordinal) => NoTime,
            _ => null,
        };

    private static IEnumerable<(string Pointer, JsonElement Value)> ValuesIn(string pointer, JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.Array => value.EnumerateArray().SelectMany((item, i) => ValuesIn($"{pointer}/{i}", item)),
        JsonValueKind.Object => value.EnumerateObject().SelectMany(member => ValuesIn(pointer + Step(member.Name), member.Value)),
        _ => [(pointer, value)],
    };

    private static string Step(string name) =>
        $"/{name.Replace("~", "~0", StringComparison.Ordinal).Replace("/", "~1", StringComparison.Ordinal)}";
}

using System.Text.Json;

namespace Daybook.Core.Features;

/// <summary>Finds the personal members that a stored event has in plain text.</summary>
internal static class PlainValues
{
    /// <summary>What a redaction leaves of a string, and the defaults that a time or an id can be redacted to.</summary>
    private static readonly string[] s_blanks =
    [
        "", "[redacted]", "00000000-0000-0000-0000-000000000000", "0001-01-01", "0001-01-01T00:00:00", "0001-01-01T00:00:00+00:00",
            "00:00:00",
    ];

    /// <returns>The names in JSON; none for an event of another type.</returns>
    public static string[] In(PersonalEvents personal, RecordedEvent recorded)
    {
        if (recorded.ContentType is not null || personal.Types.FirstOrDefault(each => each.Name == recorded.Type) is not { } type
            || Parse(recorded.Data.Span) is not { ValueKind: JsonValueKind.Object } body)
            return [];
        var stored = (from value in body.EnumerateObject()
                      from member in type.Members
                      where member.Name.Equals(value.Name, StringComparison.OrdinalIgnoreCase)
                      select (Member: member, value.Name, value.Value)).ToList();
        return [.. stored.Where(each => !IsBlank(each.Value) && !IsErased(each.Member) && !FollowsErased(each.Member))
            .Select(each => each.Name)];

        bool IsErased(PersonalMember member) => stored.Exists(each => each.Member == member
            && JsonElement.DeepEquals(each.Value, JsonElement.Parse([(byte)'{', .. member.Erased, (byte)'}']).GetProperty(member.Name)));

        bool FollowsErased(PersonalMember member) => member.FollowsOthers
            && type.Members.Where(other => !other.FollowsOthers && (member.IsOmitted || other.Subject == member.Subject)).All(IsErased);
    }

    private static bool IsBlank(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.String => Array.Exists(s_blanks, value.ValueEquals),
        JsonValueKind.Number => value.TryGetDouble(out var number) && number == 0,
        JsonValueKind.Array => value.EnumerateArray().All(IsBlank),
        JsonValueKind.Object => value.EnumerateObject().All(member => IsBlank(member.Value)),
        _ => value.ValueKind != JsonValueKind.True,
    };

    private static JsonElement Parse(ReadOnlySpan<byte> body)
    {
        try
        {
            return JsonElement.Parse(body);
        }
        catch (JsonException)
        {
            return default; // reading the event reports the damage
        }
    }
}

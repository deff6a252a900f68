using System.Text.Json;

namespace Daybook.Core.Features;

/// <summary>Finds the personal members that a stored event has in plain text.</summary>
internal static class PlainValues
{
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
        return [.. stored.Where(each => !BlankFields.IsBlank(each.Value) && !IsErased(each.Member) && !FollowsErased(each.Member))
            .Select(each => each.Name)];

        bool IsErased(PersonalMember member) => stored.Exists(each => each.Member == member
            && JsonElement.DeepEquals(each.Value, JsonElement.Parse([(byte)'{', .. member.Erased, (byte)'}']).GetProperty(member.Name)));

        bool FollowsErased(PersonalMember member) => member.FollowsOthers
            && type.Members.Where(other => !other.FollowsOthers && (member.IsOmitted || other.Subject == member.Subject)).All(IsErased);
    }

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

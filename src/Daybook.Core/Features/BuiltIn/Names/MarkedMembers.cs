using System.Text;
using System.Text.Json;
using Daybook.Core.Log;

namespace Daybook.Core.Features;

/// <summary>The personal members of each event type, as the book has recorded them for programs that lack the model.</summary>
internal sealed class MarkedMembers
{
    private const string GroupPrefix = "personal/";

    /// <summary>For each type, an object with its marked members as they read once erased.</summary>
    private readonly Dictionary<string, JsonElement> _erased;

    private MarkedMembers(Dictionary<string, JsonElement> erased) => _erased = erased;

    public bool HasAny => _erased.Count > 0;

    /// <summary>Notes the marks of a release.</summary>
    public static void Declare(NameCheck check)
    {
        var codec = check.Model.Codec;
        foreach (var group in GroupsOf(check.Recorded).Where(group => codec.IsKnown(group[GroupPrefix.Length..])))
            check.Replace(group, []);
        foreach (var type in codec.Personal.Types)
        {
            var members = type.Members.Where(member => member is { FollowsOthers: false, IsOmitted: false });
            check.Replace(GroupPrefix + type.Name, members.Select(member => Encoding.UTF8.GetString(member.Erased)));
        }
    }

    public static async Task<MarkedMembers> ReadAsync(StoredBook book, CancellationToken cancellationToken)
    {
        var names = await DeclaredNames.ReadAsync(book, cancellationToken).ConfigureAwait(false);
        return new(GroupsOf(names).ToDictionary(
            group => group[GroupPrefix.Length..], group => JsonElement.Parse($"{{{string.Join(',', names.NamesIn(group))}}}")));
    }

    /// <summary>Why an event must not be stored as it is; null if it has no marked member in plain text.</summary>
    public string? FlawOf(RecordedEvent recorded) => _erased.TryGetValue(recorded.Type, out var erased)
        && Array.Find(MembersOf(recorded), member => IsPlain(member, erased)) is { Value.ValueKind: not JsonValueKind.Undefined } plain
        ? $"The book's application marks the member '{plain.Name}' of '{recorded.Type}' as personal data, and the tool cannot " +
            "encrypt it. Append such events with your own program, which does, or remove the member's value from the source."
        : null;

    private static IEnumerable<string> GroupsOf(DeclaredNames names) =>
        names.Groups.Keys.Where(group => group.StartsWith(GroupPrefix, StringComparison.Ordinal));

    private static JsonProperty[] MembersOf(RecordedEvent recorded)
    {
        try
        {
            return JsonElement.Parse(recorded.Data.Span) is { ValueKind: JsonValueKind.Object } body ? [.. body.EnumerateObject()] : [];
        }
        catch (JsonException)
        {
            return []; // marks apply only to JSON
        }
    }

    private static bool IsPlain(JsonProperty member, JsonElement erased) =>
        member.Value.ValueKind != JsonValueKind.Null && member.Value.GetRawText() != "\"[redacted]\""
        && erased.EnumerateObject().Any(mark =>
            mark.Name.Equals(member.Name, StringComparison.OrdinalIgnoreCase) && !JsonElement.DeepEquals(mark.Value, member.Value));
}

using System.Diagnostics.CodeAnalysis;
using System.Text.Json.Serialization.Metadata;
using Daybook.Core.Model;

namespace Daybook.Core.Features;

/// <summary>A stored member that holds personal data.</summary>
/// <param name="Stored">The member.</param>
/// <param name="Marks">Its own mark, or those of the members that it is computed from. Null stands for a member with a mark inside.</param>
internal sealed record FoundMember(JsonPropertyInfo Stored, PersonalDataAttribute?[] Marks)
{
    /// <summary>Whether it has no mark of its own.</summary>
    public bool IsDerived { get; init; }

    /// <summary>Whether it is derived, and only from members that are stored too.</summary>
    public bool FollowsOthers { get; init; }
}

/// <summary>Finds the members that JSON writes and that hold personal data: the marked ones, and those that get their values from them.
/// </summary>
[RequiresUnreferencedCode(TypeReflection.Needed)]
[RequiresDynamicCode(TypeReflection.Needed)]
internal static class PersonalFinder
{
    /// <param name="info">The contract of an event, command, result or prepared value.</param>
    /// <param name="marked">The names of the personal members, each with its mark. The first one of a name counts.</param>
    /// <param name="readable">The names of members that must stay readable unless they are marked, such as keys.</param>
    public static List<FoundMember> In(
        JsonTypeInfo info, IEnumerable<(string Name, PersonalDataAttribute? Mark)> marked, IEnumerable<string> readable)
    {
        var marks = marked.DistinctBy(each => ValueFlow.NodeOf(each.Name))
            .ToDictionary(each => ValueFlow.NodeOf(each.Name), each => each.Mark);
        if (marks.Count == 0)
            return [];
        var (flow, kept) = (new ValueFlow(info.Type), readable.Select(ValueFlow.NodeOf).ToHashSet());
        foreach (var (node, mark) in marks.ToArray())
        {
            foreach (var original in flow.Originals(node).Where(each => each != ValueFlow.Whole && !kept.Contains(each)))
                marks.TryAdd(original, mark);
        }
        var stored = info.Properties.Where(member => member.Get is not null).ToLookup(member => ValueFlow.NodeOf(member.ClrName()));
        var (reached, users) = (marks.Keys.ToDictionary(node => node, flow.Reached), marks.Keys.ToDictionary(node => node, flow.Users));
        return [.. stored.SelectMany(same => same.Select(member => Find(same.Key, member))).OfType<FoundMember>()];

        FoundMember? Find(string node, JsonPropertyInfo member)
        {
            if (marks.TryGetValue(node, out var own))
                return new(member, [own]);
            // Nothing is lost with a member that is never read, so any use of personal data counts for it.
            var sources = marks.Keys.Where(source => (info.Reads(member) ? reached : users)[source].Contains(node)).ToList();
            return sources.Count == 0 || (kept.Contains(node) && info.Reads(member)) || IsGivenNumber(member) ? null
                : new(member, [.. sources.Select(source => marks[source])])
                    { IsDerived = true, FollowsOthers = sources.All(stored.Contains) };
        }
    }

    /// <summary>An amount that the caller must pass stays, even if the code that validates it also gets a name for its message.</summary>
    private static bool IsGivenNumber(JsonPropertyInfo member) =>
        member is { AssociatedParameter: { HasDefaultValue: false, IsMemberInitializer: false }, PropertyType: var type }
        && (type.IsPrimitive || type.IsEnum || type == typeof(decimal));
}

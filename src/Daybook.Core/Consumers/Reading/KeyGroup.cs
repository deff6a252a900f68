using Daybook.Core.Model;

namespace Daybook.Core.Consumers;

/// <summary>The streams that <see cref="EventFilter.Group"/> selects.</summary>
internal sealed class KeyGroup
{
    private readonly PlacementRule _rule;
    private readonly string _stored;

    /// <param name="rule">The rule of the book.</param>
    /// <param name="scope">The tenant of the filter.</param>
    /// <param name="name">The key prefix.</param>
    /// <param name="category">The category of the filter; null for all.</param>
    /// <param name="known">The categories of the application's aggregates.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: no stream can be in that group.</exception>
    public KeyGroup(PlacementRule rule, TenantScope scope, string name, string? category, IEnumerable<string> known)
    {
        var start = name.IndexOf('/', StringComparison.Ordinal) is > 0 and var slash ? name[..slash] : null;
        var problem = rule.Separator is not { } separator ? "The rule has no key prefix. To read one tenant's events, call ForTenant."
            : name.Length == 0 ? "It is empty. Leave it null to read all streams."
            : start is not null && (start == category || rule.Categories.Concat(known).Contains(start))
                ? $"It is the name of a stream. Pass only the key's prefix, without '{start}/'."
            : name.Contains(separator, StringComparison.Ordinal) ? $"Pass only the part of the key before the first '{separator}'."
            : scope.Prefix.Length + name.Length >= StreamId.MaxLength ? "The name is longer than any key."
            : name.Any(char.IsControl) || !WellFormed.Is(name) ? "No key contains a control character or a lone surrogate."
            : TenantScope.IsMarked(name) ? "To read a tenant's group, call ForTenant and pass the key without the tenant's prefix."
            : category is not null && !rule.GroupsCategory(category) ? $"The rule does not group the category '{category}'."
            : null;
        if (problem is not null)
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"{nameof(EventFilter)}.{nameof(EventFilter.Group)} does not name a group under the placement rule '{rule}'. {problem}");
        (_rule, Name, _stored) = (rule, name, scope.Prefix + name);
    }

    public string Name { get; }

    public bool Contains(StreamId stream) => _rule.IsInGroup(stream.Value, _stored);

    /// <summary>Whether a copy of a tagged event stands for it here, because the event belongs to no earlier stream of the group.</summary>
    public bool Needs(RecordedEvent copy) => copy.Tags?.FirstOrDefault(tag => _rule.IsInGroup(tag, _stored)) == copy.Stream.Value;

    /// <summary>Whether another rule keeps all of these streams together under the same name.</summary>
    public bool IsGroupUnder(PlacementRule other) => other.Separator == _rule.Separator
        && (other.Categories.Count == 0 || (_rule.Categories.Count > 0 && _rule.Categories.All(other.Categories.Contains)));
}

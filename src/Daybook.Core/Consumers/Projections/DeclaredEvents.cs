using System.Reflection;
using Daybook.Core.Log;
using Daybook.Core.Model;

namespace Daybook.Projections;

/// <summary>
/// The events that a projection has limited itself to in its <see cref="ProjectionAttribute"/>. It also gets the engine's notices, so that
/// no declaration can hide a redaction, an erasure or the deletion of a tenant. Safe for many threads.
/// </summary>
internal sealed class DeclaredEvents
{
    private readonly string _projection;
    private readonly string[]? _categories;
    private readonly HashSet<string>? _types;
    private Expansion? _expansion;

    private DeclaredEvents(ProjectionAttribute attribute)
    {
        (_projection, _categories, _types) = (attribute.Name, attribute.Categories, attribute.Types?.ToHashSet(StringComparer.Ordinal));
        if (_categories is [] || _categories?.Any(name => name is null or "" || name.Contains('/', StringComparison.Ordinal)) == true)
            throw Invalid("invalid Categories. List at least one; a category is the part of a stream's name before the first '/'");
        if (_types is { Count: 0 } || _types?.Any(string.IsNullOrEmpty) == true)
            throw Invalid("invalid Types. List at least one stored type name, and no empty ones");
    }

    /// <summary>Null for all.</summary>
    public IReadOnlyList<string>? Categories => _categories;

    /// <summary>The declared types that are the engine's.</summary>
    public IEnumerable<string> EngineTypes => _types?.Where(type => EngineEvents.Has(type) || type == TenantDeleted.Type) ?? [];

    /// <summary>Null for a class that gets all events.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: no event can match.</exception>
    public static DeclaredEvents? Of(Type projection) =>
        projection.GetCustomAttribute<ProjectionAttribute>() is { } attribute && (attribute.Categories ?? attribute.Types) is not null
            ? new(attribute)
            : null;

    /// <summary>The events of one category, including those that are tagged with one of its streams.</summary>
    public static DeclaredEvents Of(string projection, string category) =>
        new(new ProjectionAttribute(projection) { Categories = [category] });

    /// <summary>A misspelled name would leave the read model without those events, and nobody would notice.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>.</exception>
    public void RequireTypes(RegisteredEvents events)
    {
        if (_types?.FirstOrDefault(type => !events.Types.ContainsKey(type) && !events.Ignored.Contains(type)) is { } unknown)
            throw Invalid($"'{unknown}' among its Types, but no event type is registered under that name. Use the name in [EventType]");
    }

    public bool Includes(RecordedEvent recorded, EventVersions versions) =>
        EngineEvents.IsNotice(recorded)
        || (ExpandedBy(versions).Types?.Contains(recorded.Type) != false
            && (_categories is null || IsInCategories(recorded.Stream.Value) || recorded.Tags?.Any(IsInCategories) == true));

    /// <summary>Whether events of one of the application's stored types can be among them.</summary>
    public bool MayInclude(string type, EventVersions versions) => _types is null || versions.Expand(_types).Contains(type);

    /// <summary>Whether events of a stream can be among them, whatever their types are.</summary>
    public bool MayInclude(StreamId stream) => _categories is null || IsInCategories(stream.Value);

    /// <summary>It lets ranges with expired events through, because the projection must report that it may lack some.</summary>
    public RangeFilter FilterFor(EventVersions versions, bool withRedactions) =>
        withRedactions ? ExpandedBy(versions).WithRedactions : ExpandedBy(versions).Filter;

    private bool IsInCategories(string stream)
    {
        var slash = stream.IndexOf('/', StringComparison.Ordinal);
        foreach (var category in _categories!)
        {
            if (category.Length == slash && stream.StartsWith(category, StringComparison.Ordinal))
                return true;
        }
        return false;
    }

    private Expansion ExpandedBy(EventVersions versions)
    {
        if (_expansion is { } known && known.By == versions)
            return known;
        var types = _types is null ? null : versions.Expand(_types);
        const RangeTraits Also = RangeTraits.Notices | RangeTraits.Expired;
        // Summaries do not count a redaction among the notices, so it is found by its category and type.
        return _expansion = new(versions, types, RangeFilter.Of(_categories, types, null, Also)!,
            RangeFilter.Of(_categories?.Append(EngineEvents.PartitionCategory), types?.Append(EngineEvents.Redacted), null, Also)!);
    }

    private DaybookException Invalid(string what) => new(ErrorCode.InvalidArgument, $"The projection '{_projection}' has {what}.");

    private sealed record Expansion(EventVersions By, HashSet<string>? Types, RangeFilter Filter, RangeFilter WithRedactions);
}

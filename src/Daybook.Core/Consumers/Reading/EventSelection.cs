using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Core.Partition;
using Daybook.Projections;

namespace Daybook.Core.Consumers;

/// <summary>A filter that was checked. It decides which events a reader of all streams gets.</summary>
internal sealed class EventSelection
{
    private readonly CurrentModel _models;
    private readonly TenantScope _scope;
    private readonly string[]? _categories;
    private readonly string? _prefix;
    private readonly KeyGroup? _group;
    private readonly HashSet<string>? _types;
    private readonly PartitionId? _only;
    private readonly bool _includesEngineEvents;
    private readonly RangeTraits _expired;
    private ExpandedTypes? _expanded;

    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: a condition that no event can fulfil.</exception>
    public EventSelection(EventFilter? filter, PartitionMap map, CurrentModel models, bool findsExpired = false)
    {
        _expired = findsExpired && filter?.Types is not null ? RangeTraits.Expired : RangeTraits.None; // their types are lost
        if (filter?.Tenant is { } tenant)
            _scope = models.Now.Codec.Reserved.Checked(TenantScope.Named(tenant));
        if (filter?.Category is { } category)
            (_categories, _prefix) = ([category], Prefix(category) + _scope.Prefix);
        if (filter?.Group is { } group)
            _group = new KeyGroup(map.Rule, _scope, group, filter.Category, models.Now.Aggregates.Select(each => each.Category));
        if (filter?.Types is { } types)
            _types = types.Count > 0 && !types.Any(string.IsNullOrEmpty)
                ? [.. types]
                : throw Bad($"{nameof(EventFilter.Types)} must contain at least one type and no empty names; leave it null for all types");
        if (filter?.Partition is { } one)
            RequestCheck.Partition(one, map.Count);
        (_models, _only, _includesEngineEvents) = (models, filter?.Partition, filter is { IncludesEngineEvents: true });
        Partitions = (_only ?? GroupIn(map)) is { } only ? [only] : [.. map.All];
        if (_types is { } named)
            Ranges = () => Expansion(named).Ranges;
        else if (RangesOf(null) is { } ranges)
            Ranges = () => ranges;
    }

    /// <summary>The partitions to be read.</summary>
    public IReadOnlyList<PartitionId> Partitions { get; }

    /// <summary>Returns the filter for the ranges that may have its events; null if it needs all.</summary>
    public Func<RangeFilter?>? Ranges { get; }

    /// <summary>The partition that has all selected streams, because they are one placement group; null if they are not.</summary>
    public PartitionId? GroupIn(PartitionMap map) => _group is null || _group.IsGroupUnder(map.Rule)
        ? map.OfGroup(_scope, _group?.Name)
        : map.OfGroup(_scope);

    /// <summary>The events of a batch that a position counts: all but copies, and the copies that the filter's category or group
    /// needs.</summary>
    public IReadOnlyList<RecordedEvent> CountedIn(FeedBatch batch) =>
        (_prefix is not null || _group is not null) && batch.WithCopies is { } all
            ? [.. all.Where(recorded => !recorded.IsCopy || (_prefix is null ? _group!.Needs(recorded) : IsInCategory(recorded)))]
            : batch.Events;

    /// <summary>Whether the reader gets one of the events that are counted.</summary>
    public bool Has(RecordedEvent recorded)
    {
        if (_types?.Contains(recorded.Type) == true && EngineEvents.IsNotice(recorded) && BodyOf(recorded) is { } notice
            && _categories is not [EngineEvents.PartitionCategory])
            return Concerns(notice);
        if ((_prefix is not null && !IsInCategory(recorded)) || !(_scope.Contains(recorded.Stream) || LocalNotice(recorded) is not null))
            return false;
        if ((_group?.Contains(recorded.Stream) == false && !IsNoticeOfScope(recorded)) || _models.Tenants.IsDeleted(recorded.Stream))
            return false;
        if (_types is not null)
            return Expanded(_types).Contains(recorded.Type);
        return _includesEngineEvents || (_prefix is null ? !EngineEvents.Has(recorded.Type) : EngineEvents.IsShownInStream(recorded));
    }

    /// <exception cref="DaybookException"><see cref="ErrorCode.Truncated"/>: the batch may have lost a selected event.</exception>
    public void RequireNoneExpired(FeedBatch batch, PartitionId partition)
    {
        foreach (var stream in batch.ExpiredStreams ?? [])
        {
            if (stream.Value.StartsWith(_prefix ?? "", StringComparison.Ordinal) && _scope.Contains(stream)
                && _group?.Contains(stream) != false && !_models.Tenants.IsDeleted(stream))
                throw new DaybookException(ErrorCode.Truncated,
                    $"Events of the category {stream.Value.Split('/')[0]} have expired before this reader got them, at or after offset " +
                    $"{batch.First} of partition {partition}. To continue without them, set SkipsExpired in its EventFilter. If it needs " +
                    "only another category, set Category. To keep events until they are read, use a named subscription.");
        }
    }

    /// <summary>One of its events as the reader gets it: a tenant sees its own names.</summary>
    public RecordedEvent Present(RecordedEvent recorded)
    {
        var named = TenantEvents.WithTenant(recorded, NoticeIn(recorded), _models.Now.Codec.Reserved);
        return _scope.Contains(named.Stream) ? _scope.Local(named)
            : LocalNotice(named) is { } local ? named with { Data = _models.Now.Codec.Encode(local).Data }
            : named;
    }

    /// <summary>Whether it can continue from where another filter has read to: it is the same but for its types, and selects each type of
    /// the other that the program does not ignore.</summary>
    /// <param name="other">The text of the other's <see cref="Stored"/>.</param>
    public bool CanContinue(string other) => other == Stored.ToString()
        || (_types is not null && StoredFilter.Parse(other)?.Types is { } types && other == (Stored with { Types = types }).ToString()
            && types.All(type => Expanded(_types).Contains(type) || _models.Now.Codec.IsIgnored(type)));

    public StoredFilter Stored => new(_prefix, _scope.Tenant, _group?.Name, _types?.ToArray(), _only?.Value);

    /// <summary>What the names of a category's streams begin with.</summary>
    public static string Prefix(string category) => !string.IsNullOrEmpty(category) && !category.Contains('/', StringComparison.Ordinal)
        ? category + "/"
        : throw Bad($"'{category}' is not a valid category. A category is the part of a stream's name before the first '/'");

    private bool IsInCategory(RecordedEvent recorded) => recorded.Stream.Value.StartsWith(_prefix!, StringComparison.Ordinal);

    /// <summary>The body of an event that the engine has recorded about one of the tenant's names; null for any other event.</summary>
    private object? LocalNotice(RecordedEvent recorded) =>
        NoticeIn(recorded) is { } about && _scope.Contains(about.Name()) ? about.About(_scope.Local(about.Name())) : null;

    /// <summary>A group's events may have personal data of any subject in its scope, so its reader gets all of those notices.</summary>
    private bool IsNoticeOfScope(RecordedEvent recorded) =>
        NoticeIn(recorded) is { } about && _models.Now.Codec.Reserved.ScopeOf(about.Name()) == _scope;

    /// <summary>Whether a notice that the filter names by its type concerns the selected streams. A redaction is about one stream, but
    /// any of them may have data of a forgotten subject.</summary>
    private bool Concerns(object notice) => notice switch
    {
        TenantDeleted deleted => _scope.IsNone || deleted.Tenant == _scope.Tenant,
        IAboutName { IsAboutEvents: true } about => _scope.Contains(about.Name()) && _group?.Contains(about.Name()) != false
            && about.Name().Value.StartsWith(_prefix ?? "", StringComparison.Ordinal),
        IAboutName about => _group is null ? _scope.Contains(about.Name()) : _models.Now.Codec.Reserved.ScopeOf(about.Name()) == _scope,
        _ => _prefix is null && _scope.IsNone && _group is null,
    };

    /// <summary>A redaction counts only for a filter that names its type.</summary>
    private IAboutName? NoticeIn(RecordedEvent recorded) =>
        EngineEvents.IsNotice(recorded) && (!EngineEvents.Has(recorded.Type) || _types is not null) ? BodyOf(recorded) as IAboutName : null;

    private object? BodyOf(RecordedEvent notice) =>
        _models.Now.Codec.IsKnown(notice.Type) ? _models.Now.Codec.Read(notice) : null;

    /// <summary>The types with their other versions. A plugin may add a version while the reader runs.</summary>
    private HashSet<string> Expanded(HashSet<string> types) => Expansion(types).Types;

    private ExpandedTypes Expansion(HashSet<string> types)
    {
        var versions = _models.Now.Codec.Versions;
        if (_expanded is { } known && known.By == versions)
            return known;
        var all = versions.Expand(types);
        return _expanded = new ExpandedTypes(versions, all, RangesOf(all));
    }

    /// <summary>A notice is stored in a stream that names neither the category nor the tenant that it is about.</summary>
    private RangeFilter? RangesOf(HashSet<string>? types) => types?.Contains(EngineEvents.Redacted) == true
        ? RangeFilter.Of(_categories?.Append(EngineEvents.PartitionCategory), types, null, _expired)
        : RangeFilter.Of(_categories, types, _scope.Tenant,
            _expired | ((_prefix is null ? !_scope.IsNone : types?.Any(IsOfEngine) == true) ? RangeTraits.Notices : RangeTraits.None));

    private static bool IsOfEngine(string type) => type.StartsWith("daybook.", StringComparison.Ordinal);

    private static DaybookException Bad(string what) => new(ErrorCode.InvalidArgument, $"{what}.");

    private sealed record ExpandedTypes(EventVersions By, HashSet<string> Types, RangeFilter? Ranges);
}

using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Projections;

namespace Daybook.Core.Features;

/// <summary>
/// Which removals can affect a projection, going by what it declares. A removal is described by its changes, which are stored: the kind,
/// and after a slash the category of a stream, unless events of any category may have changed.
/// </summary>
internal sealed class RemovalImpact(EventAudience audience, BookModel model)
{
    private const string Forgetting = "forgetting", Redaction = "redaction", Deletion = "deletion", Tenant = "tenant";

    /// <summary>The categories of the streams that store the projection's events; null for any. Tags bring in events of other streams.
    /// </summary>
    public IReadOnlyList<string>? Categories { get; } =
        audience.Declared?.Categories is { } declared && !model.Aggregates.Any(each => declared.Contains(each.Category) && IsTagged(each))
            ? declared
            : null;

    public static string[] ChangesOf(RemovalScope scope, BookModel model)
    {
        if (scope.Kind is RemovalKind.Forgetting or RemovalKind.Tenant)
            return [scope.Kind == RemovalKind.Tenant ? Tenant : Forgetting];
        var kind = scope.Kind == RemovalKind.Redaction ? Redaction : Deletion;
        var aggregates = scope.Streams.Select(stream => model.AggregateOf(new StreamId(stream)));
        return [.. aggregates.Select(each => each is null || IsTagged(each) ? kind : $"{kind}/{each.Category}").Distinct()];
    }

    public static HandledRemovals KindOf(string change) => change.Split('/')[0] switch
    {
        Forgetting => HandledRemovals.Forgetting,
        Redaction => HandledRemovals.Redaction,
        Deletion => HandledRemovals.AggregateDeletion,
        _ => HandledRemovals.TenantDeletion,
    };

    /// <summary>Whether the read model may have what the change removes.</summary>
    public bool IsAffectedBy(string change) => change.Split('/', 2) switch
    {
        [Forgetting] => audience.States is null && model.Codec.Personal.Types.Any(GetsEventsOf),
        [_, var category] => Categories?.Contains(category) != false,
        _ => true,
    };

    /// <summary>Whether applying the notices is not enough. Documents belong to one tenant each, and go with it.</summary>
    public bool NeedsRefold(string change) =>
        IsAffectedBy(change) && !audience.Handles.HasFlag(KindOf(change)) && !(change == Tenant && audience.KeepsDocuments);

    /// <summary>The number of the last removal that needs a refold; 0 for none.</summary>
    public long LastIn(RemovalNumbers numbers) =>
        numbers.Changed.Where(each => NeedsRefold(each.Key)).Select(each => each.Value).DefaultIfEmpty().Max();

    private static bool IsTagged(AggregateModel aggregate) => aggregate.Tags?.Names(aggregate) == true;

    private bool GetsEventsOf(PersonalType type) => audience.Declared?.MayInclude(type.Name, model.Codec.Versions) != false;
}

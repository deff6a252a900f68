using Daybook.Core.Model;
using Daybook.Projections;

namespace Daybook.Core.Features;

/// <summary>A kind of change in one read model. A watcher reads again after an event that has one of its topics.</summary>
/// <param name="Kind">What has changed.</param>
/// <param name="Name">A stored key, or the key prefix of a scope. Watchers outside any scope see the documents of all.</param>
internal readonly record struct Topic(TopicKind Kind, string Name)
{
    /// <summary>Every watcher has it.</summary>
    public static Topic Everything { get; } = new(TopicKind.Everything, "");

    /// <param name="scope">That of the watcher.</param>
    /// <param name="key">The watched key, which may have the scope's prefix already; null for a query.</param>
    public static Topic[] OfWatch(TenantScope scope, string? key) => key is null
        ? [Everything, new(TopicKind.Unknown, scope.Prefix), new(TopicKind.Some, scope.Prefix)]
        : [Everything, new(TopicKind.Unknown, scope.Prefix), new(TopicKind.Key, scope.Prefix + key), new(TopicKind.Key, key)];

    /// <param name="projected">An event.</param>
    /// <param name="keysOf">The projection's, for the event as its tenant sees it; null if it cannot be asked.</param>
    public static IEnumerable<Topic> OfEvent(ProjectedEvent projected, Func<ProjectedEvent, IEnumerable<string>>? keysOf)
    {
        var (scope, local) = TenantEvents.Open(projected);
        if (keysOf is null)
            return [new(TopicKind.Unknown, scope.Prefix), new(TopicKind.Unknown, "")];
        return keysOf(local).Take(DocumentFold<object>.MaxKeysPerEvent).SelectMany(key => (Topic[])
        [
            new(TopicKind.Key, DocumentFold<object>.StoredKey(key, scope, TenantEvents.ReservedOf(projected))!),
            new(TopicKind.Some, scope.Prefix),
            new(TopicKind.Some, ""),
        ]);
    }
}

internal enum TopicKind
{
    /// <summary>The document with a key.</summary>
    Key,

    /// <summary>A document in a scope, whose key is a topic too.</summary>
    Some,

    /// <summary>Documents in a scope whose keys are not known.</summary>
    Unknown,

    Everything,
}

namespace Daybook.Projections;

/// <summary>
/// Sets a projection's name and version. Raise the version when its code changes, so that it is rebuilt from the first event.
/// </summary>
/// <param name="name">Letters, digits and underscores, starting with a letter; at most 40 characters. Names its tables.</param>
[AttributeUsage(AttributeTargets.Class, Inherited = false)]
public sealed class ProjectionAttribute(string name) : Attribute
{
    /// <summary>The projection's name.</summary>
    public string Name { get; } = name;

    /// <summary>The version, from 1. Default 1.</summary>
    public int Version { get; init; } = 1;

    /// <summary>Whether every commit of the read model holds whole transactions only. Changing it needs a new version.</summary>
    public bool Atomic { get; init; }

    /// <summary>The order in which it gets the events of different streams. A change applies from the next build on. An
    /// <see cref="Atomic"/> projection always gets whole commands. Default <see cref="ProjectionOrder.Automatic"/>.</summary>
    public ProjectionOrder Order { get; init; }

    /// <summary>Limits the projection to events whose stream, or one of whose tags, has one of these categories. A build then skips the
    /// parts of the journal that have none. Changing it needs a new version. Default: all categories.</summary>
    public string[]? Categories { get; init; }

    /// <summary>Limits the projection to these stored type names (<see cref="EventTypeAttribute.Name"/>), with the versions that upcasts
    /// connect them with. A build then skips the parts of the journal that have none. Changing it needs a new version. Default: all types.
    /// </summary>
    public string[]? Types { get; init; }

    /// <summary>Whether queries return the documents of the previous version until this one replaces it, instead of failing as transient.
    /// Set it only if the document type can read those. It applies to documents in PostgreSQL, and is read when the version is first
    /// started. Default false.</summary>
    public bool ServePreviousVersion { get; init; }

    /// <summary>Whether an accepted command returns only when this read model shows it, in every process that adds the projection. The
    /// wait is bounded (<see cref="Outcome.Accepted.Behind"/>), and <see cref="CommandOptions.WaitFor"/> overrides it. Changing it needs no
    /// new version. Default false.</summary>
    public bool RepliesWait { get; init; }

    internal static bool HoldsReplies(Type projection) =>
        GetCustomAttribute(projection, typeof(ProjectionAttribute)) is ProjectionAttribute { RepliesWait: true };

    internal static bool ServesPrevious(Type projection) =>
        GetCustomAttribute(projection, typeof(ProjectionAttribute)) is ProjectionAttribute { ServePreviousVersion: true };

    internal static bool IsAtomic(Type projection) => GetCustomAttribute(projection, typeof(ProjectionAttribute)) is ProjectionAttribute
        { Atomic: true }
        || DocumentLookups.AreUsedBy(projection);
}

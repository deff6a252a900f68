namespace Daybook.Projections;

/// <summary>
/// Sets a projection's name and version.
/// </summary>
/// <param name="name">Letters, digits and underscores, starting with a letter; at most 40 characters. Names its tables.</param>
[AttributeUsage(AttributeTargets.Class, Inherited = false)]
public sealed class ProjectionAttribute(string name) : Attribute
{
    /// <summary>The projection's name.</summary>
    public string Name { get; } = name;

    /// <summary>
    /// The version of the projection, at least 1. Raise it to rebuild the read model from the first event. Default 1.
    /// </summary>
    /// <remarks>
    /// In SQLite and PostgreSQL, changed code is noticed without it. Documents and table projections are then rebuilt, and other
    /// projections fail the start until you raise it, or add a <see cref="HarmlessChangeAttribute"/>.
    /// </remarks>
    public int Version { get; init; } = 1;

    /// <summary>
    /// The order in which the projection receives events from different streams. Default <see cref="ProjectionOrder.Automatic"/>.
    /// </summary>
    /// <remarks>Changing it needs a new version.</remarks>
    public ProjectionOrder Order { get; init; }

    /// <summary>
    /// Limits the projection to events of these kinds of aggregate, such as <c>order</c> for the stream <c>order/42</c>. Default: all
    /// kinds.
    /// </summary>
    /// <remarks>
    /// An event matches if its stream, or one of its tags, has one of the categories. A build skips the parts of the journal without
    /// matching events.
    /// </remarks>
    public string[]? Categories { get; init; }

    /// <summary>Limits the projection to these event types, named as in <c>[EventType("opened.v1")]</c>. Default: all types.</summary>
    /// <remarks>
    /// A name also selects the versions of the event that upcasts connect it with. A build skips the parts of the journal without matching
    /// events.
    /// </remarks>
    public string[]? Types { get; init; }

    /// <summary>
    /// Whether queries keep using the old read model while a new version of the projection is being built. Default false.
    /// </summary>
    /// <remarks>
    /// If false, such queries fail with a transient error. Set it only if the document type can read the previous version's documents. It
    /// applies to documents in PostgreSQL, and is read when the version is first started.
    /// </remarks>
    public bool ServePreviousVersion { get; init; }

    /// <summary>Whether sending a command waits until this projection has applied the command's events. Default false.</summary>
    /// <remarks>
    /// Queries are current without it, so it is only for readers that bypass Daybook, such as a reporting tool. It applies to accepted
    /// commands, in every process that adds the projection. The wait is bounded
    /// (<see cref="Outcome.Accepted.Behind"/>), and <see cref="CommandOptions.WaitFor"/> overrides it. Changing it needs no new version.
    /// </remarks>
    public bool RepliesWait { get; init; }

    /// <summary>The removals after which this projection corrects its read model by itself. Default none.</summary>
    /// <remarks>
    /// After any other removal, Daybook applies the remaining events again, and refuses the removal if that is not possible, for example
    /// because events have expired. Also list a removal that cannot affect the read model. Changing it needs no new version.
    /// </remarks>
    public HandledRemovals Handles { get; init; }

    /// <summary>The string property of this projection's rows or entities that holds their tenant. Default null.</summary>
    /// <remarks>
    /// In an application that separates tenants, a projection that writes its own tables needs this or <see cref="SharedByTenants"/>. A
    /// table or EF Core projection parks if a tenant's event changes a row with another value. Setting it needs no new version.
    /// </remarks>
    public string? TenantColumn { get; init; }

    /// <summary>Whether this projection's tables are meant to cover all tenants, as totals for the operator do. Default false.</summary>
    public bool SharedByTenants { get; init; }

    internal static bool HoldsReplies(Type projection) =>
        GetCustomAttribute(projection, typeof(ProjectionAttribute)) is ProjectionAttribute { RepliesWait: true };

    internal static bool ServesPrevious(Type projection) =>
        GetCustomAttribute(projection, typeof(ProjectionAttribute)) is ProjectionAttribute { ServePreviousVersion: true };
}

namespace Daybook.Projections;

/// <summary>
/// One copy of a projection's read model, with its own saved progress. Several copies can be updated at once, as during a rebuild.
/// </summary>
/// <param name="Writer">
/// The object that applies events to this copy of a projection's read model. Each copy, such as the new one in a rebuild, is identified by
/// its writer.
/// </param>
public sealed record ProjectionBuild(IProjectionWriter Writer)
{
    /// <summary>Whether queries use this copy of the read model. Each version of a projection has one current copy. Default true.</summary>
    public bool IsCurrent { get; init; } = true;

    /// <summary>
    /// Limits the CPU time that a read model uses while it catches up on past events, as in a rebuild. Default null: no limit.
    /// </summary>
    /// <remarks>Copies of read models that share an instance share its limit.</remarks>
    public ProjectionPace? Pace { get; init; }

    /// <summary>
    /// A function that wraps the source of a projection's events, for example to stop a rebuild at a given position. Default null: events
    /// are read directly from each partition.
    /// </summary>
    public Func<IEventFeed, IEventFeed>? Feed { get; init; }

    /// <summary>Whether it runs in a process that does not own the partition.</summary>
    internal bool IsStandIn { get; init; }
}

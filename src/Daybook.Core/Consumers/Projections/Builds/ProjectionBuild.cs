namespace Daybook.Projections;

/// <summary>
/// One copy of a projection's read model, with its own saved progress. Several copies can be updated at once, as during a rebuild.
/// </summary>
/// <param name="Writer">The writer that applies events to this copy of the read model. It also identifies the copy.</param>
public sealed record ProjectionBuild(IProjectionWriter Writer)
{
    /// <summary>Whether queries use this copy of the read model. Each version of a projection has one current copy. Default true.</summary>
    public bool IsCurrent { get; init; } = true;

    /// <summary>
    /// Limits the processor time used while this copy of the read model catches up; null for no limit. Copies that share an instance share
    /// its limit.
    /// </summary>
    public ProjectionPace? Pace { get; init; }

    /// <summary>
    /// A function that wraps or replaces the event feed that this copy of the read model reads. Default null: each partition's feed is read
    /// directly.
    /// </summary>
    public Func<IEventFeed, IEventFeed>? Feed { get; init; }

    /// <summary>Whether it runs in a process that does not own the partition.</summary>
    internal bool IsStandIn { get; init; }

    internal bool IsAtomic => Writer is IAtomicWriter { IsAtomic: true };
}

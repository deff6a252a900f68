namespace Daybook.Projections;

/// <summary>One build of a projection version: a read model with its own checkpoints. A host can run several concurrently.</summary>
/// <param name="Writer">The build's writer, which distinguishes it from other builds of the version.</param>
public sealed record ProjectionBuild(IProjectionWriter Writer)
{
    /// <summary>Whether readers of this version see this build. Each version has one current build. Default true.</summary>
    public bool IsCurrent { get; init; } = true;

    /// <summary>
    /// Limits the processor time that the build uses while it catches up; null for no limit. Builds that share an instance share its limit.
    /// </summary>
    public ProjectionPace? Pace { get; init; }

    /// <summary>
    /// An optional function that substitutes the source of a partition's events for this build. Null reads the partition's feed directly.
    /// </summary>
    public Func<IEventFeed, IEventFeed>? Feed { get; init; }

    /// <summary>Whether it runs in a process that does not own the partition.</summary>
    internal bool IsStandIn { get; init; }

    internal bool IsAtomic => Writer is IAtomicWriter { IsAtomic: true };
}

using System.Runtime.CompilerServices;

namespace Daybook.Projections;

/// <summary>
/// Lets you check the projections in this process, wait for them to catch up, and resume those that a failure has stopped.
/// </summary>
public interface IProjections
{
    /// <summary>All of the book's projections and reactions, even those that are not running in this process.</summary>
    /// <remarks>The default implementation returns those in <see cref="Status"/>.</remarks>
    IReadOnlyList<ProjectionId> Registered => [.. Status.Select(s => s.Projection).Distinct()];

    /// <summary>The current status of each projection on each partition that this process owns.</summary>
    /// <remarks>
    /// The list is ordered by name, partition and build. During a deploy, it also includes projections that run in this process because the
    /// partition's owner lacks their version.
    /// </remarks>
    IReadOnlyList<ProjectionStatus> Status { get; }

    /// <summary>Waits until a projection's read model includes the events at the given position.</summary>
    /// <remarks>A position beyond the end of the journal is waited for until something is recorded there; bound the wait with the
    /// token.</remarks>
    /// <exception cref="DaybookException"><see cref="ErrorCode.PoisonEvent"/>: it is parked before or at the position.
    /// <see cref="ErrorCode.NotOwner"/>: it does not, or no longer, run here. <see cref="ErrorCode.UnknownType"/>: no projection of that
    /// name.
    /// <see cref="ErrorCode.InvalidArgument"/>: the position is not one of this book.</exception>
    ValueTask WaitForAsync(string projection, Position position, CancellationToken cancellationToken = default);

    /// <summary>
    /// Waits until a projection has applied the events at all given positions, such as those from <see cref="IDaybook.PositionsOfAsync"/>.
    /// </summary>
    /// <exception cref="DaybookException">As for one position.</exception>
    async ValueTask WaitForAsync(string projection, IEnumerable<Position> positions, CancellationToken cancellationToken = default)
    {
        foreach (var position in positions)
            await WaitForAsync(projection, position, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Waits until a projection has applied all events of an accepted command, in every partition.</summary>
    /// <remarks>It returns at once for a rejection or a conflict. Bound the wait with the token.</remarks>
    /// <exception cref="DaybookException">As for one position. <see cref="ErrorCode.InvalidArgument"/>: the outcome is in doubt.
    /// </exception>
    [OverloadResolutionPriority(-1)]
    ValueTask WaitForAsync(string projection, Outcome outcome, CancellationToken cancellationToken = default) =>
        throw NotForwarded.By(this);

    /// <summary>
    /// Waits until a projection's read model includes every command that was acknowledged before the call. Call it before you query the
    /// projection's tables directly, as with EF Core or SQL.
    /// </summary>
    /// <remarks><see cref="IReadModel{TDocument}"/> does the same before each read.</remarks>
    /// <exception cref="DaybookException"><see cref="ErrorCode.Unavailable"/>: it is parked, paused or still being built, or has not caught
    /// up within the request timeout. <see cref="ErrorCode.OtherBook"/>: it was built from another book.
    /// <see cref="ErrorCode.UnknownType"/>: this process has no projection of that name.</exception>
    ValueTask EnsureCaughtUpAsync(string projection, CancellationToken cancellationToken = default) =>
        throw NotForwarded.By(this);

    /// <summary>Resumes a projection that a failure has stopped in the given partition, by retrying the failed event.</summary>
    /// <remarks>This applies to every parked build of the projection. It parks again if the event still fails.</remarks>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: it is not parked.</exception>
    void Retry(string projection, PartitionId partition);

    /// <summary>
    /// Resumes a projection that a failure has stopped, by skipping the failed event. The read model will not include that event.
    /// </summary>
    /// <remarks>
    /// Every build that is parked at the event resumes. For a reaction, this also skips the event that is being retried, unless an attempt
    /// in flight succeeds.
    /// </remarks>
    /// <param name="projection">The name of the projection.</param>
    /// <param name="position">Where it is parked or retrying, so that nobody skips an event that they have not looked at.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: it is not parked or retrying there.</exception>
    void Skip(string projection, Position position);

    /// <summary>
    /// Lets a read model continue without the events that were deleted from the given partition before it could apply them.
    /// </summary>
    /// <remarks>
    /// The book records this for the current version of the projection. It clears <see cref="ProjectionStatus.IsIncomplete"/>, even for
    /// later rebuilds.
    /// </remarks>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: it is a reaction, or belongs to the engine.</exception>
    ValueTask AcceptIncompleteAsync(string projection, PartitionId partition, CancellationToken cancellationToken = default) =>
        throw NotForwarded.By(this);

    /// <summary>Stops reporting that a read model got its events out of order. It does not correct the read model.</summary>
    /// <remarks>The book records this for the current build only. It clears <see cref="ProjectionStatus.IsOutOfOrder"/>.</remarks>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the build has its order.</exception>
    ValueTask AcceptOrderAsync(string projection, CancellationToken cancellationToken = default) =>
        throw NotForwarded.By(this);
}

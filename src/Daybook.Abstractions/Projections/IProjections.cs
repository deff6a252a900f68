using System.Runtime.CompilerServices;

namespace Daybook.Projections;

/// <summary>Reports the status of this process's projections, waits for them, and resumes parked ones.</summary>
public interface IProjections
{
    /// <summary>The projections and reactions of the book, whether or not they run here at the moment. Default:
    /// those that <see cref="Status"/> shows.</summary>
    IReadOnlyList<ProjectionId> Registered => [.. Status.Select(s => s.Projection).Distinct()];

    /// <summary>Every projection on every partition owned here, ordered by name, partition and build, as of now. During a deploy, it also
    /// has those that run here because the owner lacks their version.</summary>
    IReadOnlyList<ProjectionStatus> Status { get; }

    /// <summary>Waits until a projection has applied the record at a position: afterwards its read model shows it.</summary>
    /// <remarks>A position beyond the end of the journal is waited for until something is recorded there; bound the wait with the
    /// token.</remarks>
    /// <exception cref="DaybookException"><see cref="ErrorCode.PoisonEvent"/>: it is parked before or at the position.
    /// <see cref="ErrorCode.NotOwner"/>: it does not, or no longer, run here. <see cref="ErrorCode.UnknownType"/>: no projection of that
    /// name.
    /// <see cref="ErrorCode.InvalidArgument"/>: the position is not one of this book.</exception>
    ValueTask WaitForAsync(string projection, Position position, CancellationToken cancellationToken = default);

    /// <summary>Waits for several positions, such as those of a transaction (<see cref="IDaybook.PositionsOfAsync"/>).</summary>
    /// <exception cref="DaybookException">As for one position.</exception>
    async ValueTask WaitForAsync(string projection, IEnumerable<Position> positions, CancellationToken cancellationToken = default)
    {
        foreach (var position in positions)
            await WaitForAsync(projection, position, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Waits until a projection shows an accepted command, on every partition of its transaction. It returns at once for a
    /// rejection or a conflict. Bound the wait with the token.</summary>
    /// <exception cref="DaybookException">As for one position. <see cref="ErrorCode.InvalidArgument"/>: the outcome is in doubt.
    /// </exception>
    [OverloadResolutionPriority(-1)]
    ValueTask WaitForAsync(string projection, Outcome outcome, CancellationToken cancellationToken = default) =>
        throw OlderImplementation.Lacks(this);

    /// <summary>Makes the check that <see cref="IReadModel{TDocument}"/> makes before each read: the read model has been built, and shows
    /// no less than another version has shown. Call it before you query a projection's tables yourself. It waits for a few seconds at
    /// most, and usually costs no query.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.Unavailable"/>: it has not caught up yet.
    /// <see cref="ErrorCode.UnknownType"/>: this process has no projection of that name.</exception>
    ValueTask EnsureCaughtUpAsync(string projection, CancellationToken cancellationToken = default) =>
        throw OlderImplementation.Lacks(this);

    /// <summary>Resumes every parked build of a projection by retrying the failed event. It parks again if the event still fails.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: it is not parked.</exception>
    void Retry(string projection, PartitionId partition);

    /// <summary>
    /// Skips the event at which a projection is parked, and resumes every build that is parked there. That event is then missing from its
    /// read model. Also skips the event that a reaction is retrying, unless an attempt in flight succeeds.
    /// </summary>
    /// <param name="projection">The name of the projection.</param>
    /// <param name="position">Where it is parked or retrying, so that nobody skips an event that they have not looked at.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: it is not parked or retrying there.</exception>
    void Skip(string projection, Position position);

    /// <summary>Records in the book that this version of a projection can do without the deleted events of a partition. It ends
    /// <see cref="ProjectionStatus.IsIncomplete"/>, also for later rebuilds. A projection parked at truncated records continues.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: it is a reaction, or belongs to the engine.</exception>
    ValueTask AcceptIncompleteAsync(string projection, PartitionId partition, CancellationToken cancellationToken = default) =>
        throw OlderImplementation.Lacks(this);
}

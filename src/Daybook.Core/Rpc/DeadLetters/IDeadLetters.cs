namespace Daybook.Reactions;

/// <summary>
/// The events that reactions have given up on (<see cref="GiveUp.DeadLetter"/>). Get it from <c>Book.DeadLetters</c>, or inject it in a
/// host, a silo or a client of silos.
/// </summary>
public interface IDeadLetters
{
    /// <summary>The dead letters of the whole book, ordered by reaction, stream and version.</summary>
    /// <param name="reaction">The name of one reaction; null for all.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    ValueTask<IReadOnlyList<DeadLetter>> ListAsync(string? reaction = null, CancellationToken cancellationToken = default);

    /// <summary>Delivers a dead letter's event to its reaction again. Success removes the dead letter, and a failure updates it.</summary>
    /// <remarks>
    /// The event is delivered with the same <see cref="ReactionContext.Id"/>, in the process that owns its partition. After an exception it
    /// is safe to call this again. If the process ended during a replay, further ones fail for a minute or longer, without delivering the
    /// event.
    /// </remarks>
    /// <param name="reaction">The name of the reaction.</param>
    /// <param name="stream">The stream of the event.</param>
    /// <param name="version">Its version there.</param>
    /// <param name="cancellationToken">Cancels the attempt.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: there is no such letter.
    /// <see cref="ErrorCode.UnknownType"/>: the reaction is not registered. <see cref="ErrorCode.NotOwner"/>: this process stands by.
    /// <see cref="ErrorCode.Unavailable"/>: the letter is being replayed, or a store cannot be reached.</exception>
    ValueTask<ReplayResult> ReplayAsync(
        string reaction, StreamId stream, StreamVersion version, CancellationToken cancellationToken = default);

    /// <summary>Deletes a dead letter for good, without delivering its event. The reaction need not be registered.</summary>
    /// <param name="reaction">The name of the reaction.</param>
    /// <param name="stream">The stream of the event.</param>
    /// <param name="version">Its version there.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <returns>False if there was no such letter.</returns>
    /// <exception cref="DaybookException"><see cref="ErrorCode.NotOwner"/>: this process stands by.
    /// <see cref="ErrorCode.Unavailable"/>: the letter is being replayed, or a store cannot be reached.</exception>
    ValueTask<bool> DropAsync(string reaction, StreamId stream, StreamVersion version, CancellationToken cancellationToken = default);
}

/// <summary>The result of replaying a dead letter.</summary>
/// <param name="Error">The reaction's error message, with the event's encrypted values masked; null if it succeeded.</param>
public sealed record ReplayResult(string? Error)
{
    /// <summary>Whether the reaction handled the event, and the dead letter was removed.</summary>
    public bool Succeeded => Error is null;
}

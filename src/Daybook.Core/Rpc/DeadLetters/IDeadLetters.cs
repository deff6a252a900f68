namespace Daybook.Reactions;

/// <summary>
/// Lists, retries and deletes dead letters: events that were set aside because a reaction failed to handle them. Get it from
/// <c>Book.DeadLetters</c> or by dependency injection.
/// </summary>
/// <remarks>
/// A reaction sets events aside if it uses <see cref="GiveUp.DeadLetter"/>. You can inject this service in a host, a silo or a client of
/// silos.
/// </remarks>
public interface IDeadLetters
{
    /// <summary>
    /// Lists the events that were set aside because a reaction failed to handle them, ordered by reaction, stream and version.
    /// </summary>
    /// <param name="reaction">The name of one reaction; null for all.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    ValueTask<IReadOnlyList<DeadLetter>> ListAsync(string? reaction = null, CancellationToken cancellationToken = default);

    /// <summary>
    /// Retries an event that a reaction failed to handle. On success, it is removed from the dead letter list; on failure, its entry there
    /// is updated.
    /// </summary>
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

    /// <summary>Permanently removes an event that a reaction failed to handle from the dead letter list, without retrying it.</summary>
    /// <remarks>It works even if the reaction is no longer registered.</remarks>
    /// <param name="reaction">The name of the reaction.</param>
    /// <param name="stream">The stream of the event.</param>
    /// <param name="version">Its version there.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <returns>False if there was no such letter.</returns>
    /// <exception cref="DaybookException"><see cref="ErrorCode.NotOwner"/>: this process stands by.
    /// <see cref="ErrorCode.Unavailable"/>: the letter is being replayed, or a store cannot be reached.</exception>
    ValueTask<bool> DropAsync(string reaction, StreamId stream, StreamVersion version, CancellationToken cancellationToken = default);
}

/// <summary>The result of retrying a dead letter: an event that a reaction had failed to handle.</summary>
/// <param name="Error">
/// The error message if the reaction failed to handle the event again; null if it succeeded. The event's encrypted values are masked
/// in the message.
/// </param>
public sealed record ReplayResult(string? Error)
{
    /// <summary>Whether the reaction handled the event this time, so that it was removed from the dead letter list.</summary>
    public bool Succeeded => Error is null;
}

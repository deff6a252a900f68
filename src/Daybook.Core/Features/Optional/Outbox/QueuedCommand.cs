using Daybook.Core.Features;

namespace Daybook;

/// <summary>A command in the outbox. It is sent once its database transaction commits, whether or not anybody waits for it.</summary>
public sealed class QueuedCommand
{
    private readonly OutcomeWait _wait;

    internal QueuedCommand(CommandId id, OutcomeWait wait) => (Id, _wait) = (id, wait);

    /// <summary>
    /// The command's id, which you can pass to <see cref="IDaybook.OutcomeOfAsync(CommandId, StreamId?, CancellationToken)"/>.
    /// </summary>
    public CommandId Id { get; }

    /// <summary>
    /// Waits until this outbox command has been handled, by any process, and returns its result. Call it after the database transaction
    /// that queued the command has ended.
    /// </summary>
    /// <param name="cancellationToken">Stops waiting. The command stays queued.</param>
    /// <returns>The command's outcome; a rejection with the reason <c>rolled-back</c> if the transaction did not commit,
    /// <c>replaced</c> if a different command took its id before the save, or
    /// <c>discarded</c> if it failed and its dead letter was dropped, or if EF Core committed it and its row was deleted; or
    /// <see cref="Outcome.InDoubt"/> if neither is known within <see cref="DaybookOptions.RequestTimeout"/>. You can then call it again.
    /// </returns>
    /// <exception cref="DaybookException">The command failed and is a dead letter, its tenant was deleted, or it has not been saved.
    /// </exception>
    public ValueTask<Outcome> OutcomeAsync(CancellationToken cancellationToken = default) => _wait.RunAsync(cancellationToken);

    /// <summary>
    /// Deletes the failure record (dead letter) that is kept for this command. Call it once you have handled the rejection or failure that
    /// <see cref="OutcomeAsync"/> reported.
    /// </summary>
    /// <returns>False if it has none.</returns>
    public ValueTask<bool> DismissAsync(CancellationToken cancellationToken = default) => _wait.DismissAsync(cancellationToken);
}

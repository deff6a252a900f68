namespace Daybook;

/// <summary>
/// Middleware that runs around every command, for validation, authorization, auditing or limits. Unlike a handler, it can use services.
/// </summary>
/// <remarks>
/// It runs in the sending process, once per <see cref="IDaybook.SendAsync{TCommand}"/>, and again if plugins change during the call.
/// Behaviors run in registration order: the first is outermost, and the last wraps the preparation
/// (<see cref="IPrepare{TCommand, TResult}"/>) and the handler. One instance serves all of a book's commands, from multiple threads. Its
/// constructor's arguments come from the container; use <c>IServiceScopeFactory</c> for scoped services. Direct appends to streams bypass
/// behaviors.
/// </remarks>
public interface ICommandBehavior
{
    /// <summary>Runs code before and after a command, or returns an outcome without passing the command on.</summary>
    /// <param name="command">The command.</param>
    /// <param name="id">The command's id. A retry has the same id, and runs the behaviors again.</param>
    /// <param name="options">
    /// The command's options, such as headers. To change them, pass different ones to <paramref name="next"/>.
    /// </param>
    /// <param name="next">The rest of the pipeline. Call it at most once.</param>
    /// <param name="cancellationToken">The sender's cancellation token.</param>
    /// <returns>The outcome for the sender. An <see cref="Outcome.Rejected"/> without a call of <paramref name="next"/> is not recorded, so
    /// a retry under the same id may have another outcome. An exception goes to the sender as it is. If the command is recorded already,
    /// its outcome replaces both, unless they deny access, such as the reason <c>forbidden</c> or an
    /// <see cref="UnauthorizedAccessException"/>. A behavior that <see cref="AuthorizesAttribute">authorizes</see> is never overruled.
    /// </returns>
    ValueTask<Outcome> HandleAsync(
        object command, CommandId id, CommandOptions options, NextBehavior next, CancellationToken cancellationToken);
}

/// <summary>Invokes the rest of a command's pipeline: the remaining behaviors and the handler.</summary>
/// <param name="options">The command's options.</param>
public delegate ValueTask<Outcome> NextBehavior(CommandOptions options);

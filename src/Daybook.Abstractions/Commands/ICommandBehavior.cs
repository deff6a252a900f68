namespace Daybook;

/// <summary>
/// Runs around every command: validation, authorization, audit, limits. It runs in the process that sends the command, once for each
/// <see cref="IDaybook.SendAsync{TCommand}"/>, and again if plugins change meanwhile. It may use any service, which handlers may not.
/// Behaviours run in the order in which they were added, each around those after it; the last one is around the preparation
/// (<see cref="IPrepare{TCommand, TResult}"/>) and the handler.
/// </summary>
/// <remarks>One object serves all commands of a book, from many threads. Its constructor gets what it needs from the container; for a
/// scoped service take an <c>IServiceScopeFactory</c>. Appends to streams pass no behaviour.</remarks>
public interface ICommandBehavior
{
    /// <summary>Does something before and after a command, or in its place.</summary>
    /// <param name="command">The command.</param>
    /// <param name="id">Its id. A retry has the same, and passes the behaviours again.</param>
    /// <param name="options">What is recorded beside it; headers, for example. Give <paramref name="next"/> others to change them.</param>
    /// <param name="next">Goes on. Call it once, or not at all.</param>
    /// <param name="cancellationToken">That of the sender.</param>
    /// <returns>The outcome for the sender. An <see cref="Outcome.Rejected"/> without a call of <paramref name="next"/> is not recorded, so
    /// a retry under the same id may have another outcome. An exception goes to the sender as it is. If the command is recorded already,
    /// its outcome replaces both, unless they deny access, such as the reason <c>forbidden</c> or an
    /// <see cref="UnauthorizedAccessException"/>. A behavior that <see cref="AuthorizesAttribute">authorizes</see> is never overruled.
    /// </returns>
    ValueTask<Outcome> HandleAsync(
        object command, CommandId id, CommandOptions options, NextBehavior next, CancellationToken cancellationToken);
}

/// <summary>The rest of a command's way: the behaviours that follow, and the decision.</summary>
/// <param name="options">The command's options.</param>
public delegate ValueTask<Outcome> NextBehavior(CommandOptions options);

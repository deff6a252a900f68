using Daybook.Core.Features;

namespace Daybook;

/// <summary>
/// Extension methods that ignore or handle rejections of commands sent through the outbox, which otherwise become dead letters. Call them
/// in every process that opens the book.
/// </summary>
public static class OutboxRejectionExtensions
{
    /// <summary>Declares that some rejections of outbox commands are expected, so that they do not become dead letters.</summary>
    /// <remarks>The book still records them, and <see cref="QueuedCommand.OutcomeAsync"/> returns them.</remarks>
    /// <typeparam name="TCommand">The command, or a base type or interface of several.</typeparam>
    /// <param name="builder">The book.</param>
    /// <param name="reasons">The expected reasons, with <c>conflict</c> for a version conflict. Pass none to expect all.</param>
    public static DaybookBuilder ExpectOutboxRejections<TCommand>(this DaybookBuilder builder, params string[] reasons)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentNullException.ThrowIfNull(reasons);
        foreach (var reason in reasons)
            ArgumentException.ThrowIfNullOrEmpty(reason, nameof(reasons));
        RejectionHandlers.Of(builder).Add<TCommand>([.. reasons], (_, _) => new(true));
        return builder;
    }

    /// <summary>Registers a callback for rejected outbox commands, for example to undo the related database change.</summary>
    /// <remarks>
    /// The handler runs at least once, in the command's tenant scope and before later commands for its aggregates. After a transient
    /// exception it is called again; any other leaves a dead letter.
    /// </remarks>
    /// <typeparam name="TCommand">The command, or a base type or interface of several.</typeparam>
    /// <param name="builder">The book.</param>
    /// <param name="handler">Returns true if it has handled the rejection, or false to leave it to the next handler or a dead letter.
    /// </param>
    public static DaybookBuilder HandleOutboxRejections<TCommand>(
        this DaybookBuilder builder, Func<OutboxRejection<TCommand>, CancellationToken, ValueTask<bool>> handler)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentNullException.ThrowIfNull(handler);
        RejectionHandlers.Of(builder).Add([], handler);
        return builder;
    }
}

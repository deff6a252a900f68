namespace Daybook;

/// <summary>
/// Fetches outside data for a command before its handler runs, because a pure handler cannot call services. The handler receives the result
/// in the parameter marked with <see cref="PreparedAttribute"/>.
/// </summary>
/// <remarks>
/// The preparation records its result with the command, even if the command is rejected. It runs in the sending process, and is constructed
/// like an <see cref="ICommandBehavior"/>. A retry with the same id runs it again, but an already decided command keeps its recorded
/// outcome. So only read here, or use the command id as the idempotency key of an external call. States may change before the decision, so
/// take the ones that matter as handler parameters.
/// </remarks>
/// <typeparam name="TCommand">The command.</typeparam>
/// <typeparam name="TResult">What the handler gets: a record that System.Text.Json writes and reads.</typeparam>
public interface IPrepare<TCommand, TResult>
    where TCommand : notnull
    where TResult : class
{
    /// <summary>Fetches the outside data that the command's handler needs.</summary>
    /// <remarks>An exception reaches the sender unchanged, unless the command already has a recorded outcome.</remarks>
    /// <param name="command">The command.</param>
    /// <param name="id">Its id.</param>
    /// <param name="options">Its options.</param>
    /// <param name="cancellationToken">The sender's cancellation token.</param>
    ValueTask<TResult> PrepareAsync(TCommand command, CommandId id, CommandOptions options, CancellationToken cancellationToken);
}

/// <summary>Marks the handler parameter that receives the data fetched by an <see cref="IPrepare{TCommand, TResult}"/> class.</summary>
[AttributeUsage(AttributeTargets.Parameter)]
public sealed class PreparedAttribute : Attribute
{
    /// <summary>
    /// The name of the event header, <c>daybook.prepared</c>, that stores the data fetched by an <c>IPrepare</c> class, as JSON.
    /// </summary>
    /// <remarks>
    /// If a sender supplies it, preparation is skipped, which lets you repeat an old decision. Leave it out when you copy an event's
    /// headers into another command.
    /// </remarks>
    public const string Header = "daybook.prepared";
}

namespace Daybook;

/// <summary>
/// Fetches outside data for a command before its handler runs, because a pure handler cannot call services. The handler receives the result
/// in the parameter marked with <see cref="PreparedAttribute"/>. The result is recorded with the command, even if it is rejected.
/// </summary>
/// <remarks>
/// It runs in the sending process, and is constructed like an <see cref="ICommandBehavior"/>. A retry with the same id runs it again, but
/// an already decided command keeps its recorded outcome. So only read here, or use the command id as the idempotency key of an external
/// call. States may change before the decision, so take the ones that matter as handler parameters.
/// </remarks>
/// <typeparam name="TCommand">The command.</typeparam>
/// <typeparam name="TResult">What the handler gets: a record that System.Text.Json writes and reads.</typeparam>
public interface IPrepare<TCommand, TResult>
    where TCommand : notnull
    where TResult : class
{
    /// <summary>Prepares one command. An exception goes to the sender as it is, unless the command has a recorded outcome.</summary>
    /// <param name="command">The command.</param>
    /// <param name="id">Its id.</param>
    /// <param name="options">Its options.</param>
    /// <param name="cancellationToken">The sender's cancellation token.</param>
    ValueTask<TResult> PrepareAsync(TCommand command, CommandId id, CommandOptions options, CancellationToken cancellationToken);
}

/// <summary>Marks the parameter of a handler that takes what an <see cref="IPrepare{TCommand, TResult}"/> has prepared.</summary>
[AttributeUsage(AttributeTargets.Parameter)]
public sealed class PreparedAttribute : Attribute
{
    /// <summary>
    /// The header that records the prepared value as JSON. If a sender supplies it, preparation is skipped, which lets you repeat an old
    /// decision. Leave it out when you copy an event's headers into another command.
    /// </summary>
    public const string Header = "daybook.prepared";
}

namespace Daybook;

/// <summary>
/// Prepares a decision: reads and calls that a handler may not make, since it is pure. The handler takes the result as the parameter that
/// is marked with
/// <see cref="PreparedAttribute"/>. The result is recorded with the command, also with a rejected one.
/// </summary>
/// <remarks>It runs in the process that sends the command. A retry under the same id prepares anew, but changes nothing where the command
/// was decided before: the recorded outcome counts. So only read here, or pass the command id on as the idempotency key of a call. States
/// may have changed by the time of the decision; take those that matter as parameters of the handler. Made as an
/// <see cref="ICommandBehavior"/> is.</remarks>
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
    /// <param name="cancellationToken">That of the sender.</param>
    ValueTask<TResult> PrepareAsync(TCommand command, CommandId id, CommandOptions options, CancellationToken cancellationToken);
}

/// <summary>Marks the parameter of a handler that takes what an <see cref="IPrepare{TCommand, TResult}"/> has prepared.</summary>
[AttributeUsage(AttributeTargets.Parameter)]
public sealed class PreparedAttribute : Attribute
{
    /// <summary>The header under which the result is recorded, as JSON. For a sender that gives it, nothing is prepared: so an old decision
    /// can be made once more. Leave it out when you copy the headers of an event into another command.</summary>
    public const string Header = "daybook.prepared";
}

namespace Daybook.Testing.Histories;

/// <summary>One call in a recorded test history, with its request, its result, and when it started and ended.</summary>
/// <typeparam name="TCall">The request type.</typeparam>
/// <typeparam name="TReturn">The response type.</typeparam>
/// <param name="Index">The operation's place in its history, which is in order of invocation.</param>
/// <param name="Process">The id of the client that made the call.</param>
/// <param name="Call">The request.</param>
/// <param name="Completion">Whether the operation succeeded, failed or has an unknown outcome, as seen by its caller.</param>
/// <param name="Return">The operation's result. It is meaningful only for <see cref="Completion.Ok"/>.</param>
/// <param name="Invoked">When the operation was invoked.</param>
/// <param name="Completed">When the response arrived, or <see cref="LogicalTime.Never"/> if the outcome is unknown
/// (<see cref="Completion.Info"/>).</param>
public sealed record Operation<TCall, TReturn>(
    int Index, ProcessId Process, TCall Call, Completion Completion, TReturn? Return, LogicalTime Invoked, LogicalTime Completed)
{
    /// <summary>Whether this operation was over before <paramref name="other"/> was invoked.</summary>
    public bool Precedes(Operation<TCall, TReturn> other) => Completed < other.Invoked;

    /// <inheritdoc />
    public override string ToString() => Completion switch
    {
        Completion.Ok => $"#{Index} process {Process} [{Invoked}, {Completed}] {Call} -> {Return}",
        Completion.Fail => $"#{Index} process {Process} [{Invoked}, {Completed}] {Call} failed",
        _ => $"#{Index} process {Process} [{Invoked}, ...) {Call} -> ?",
    };
}

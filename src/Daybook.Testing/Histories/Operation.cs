namespace Daybook.Testing.Histories;

/// <summary>An invocation paired with its completion.</summary>
/// <typeparam name="TCall">The request type.</typeparam>
/// <typeparam name="TReturn">The response type.</typeparam>
/// <param name="Index">The operation's place in its history, which is in order of invocation.</param>
/// <param name="Process">The client.</param>
/// <param name="Call">The request.</param>
/// <param name="Completion">What the client knows of the effect.</param>
/// <param name="Return">The answer; meaningful for <see cref="Completion.Ok"/> only.</param>
/// <param name="Invoked">When the operation was invoked.</param>
/// <param name="Completed">When the answer came; <see cref="LogicalTime.Never"/> for <see cref="Completion.Info"/>.</param>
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

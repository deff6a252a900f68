namespace Daybook.Servers.Histories;

/// <summary>One call in a recorded test history, with its request, its result, and when it started and ended.</summary>
/// <typeparam name="TCall">The request type.</typeparam>
/// <typeparam name="TReturn">The response type.</typeparam>
/// <param name="Index">The call's zero-based position among all calls that the test recorded, in the order in which they started.</param>
/// <param name="Process">The id of the client that made the call.</param>
/// <param name="Call">The request that the test client sent.</param>
/// <param name="Completion">Whether the operation succeeded, failed or has an unknown outcome, as seen by its caller.</param>
/// <param name="Return">The value that the operation returned. It is meaningful only if the operation succeeded.</param>
/// <param name="Invoked">When the call started, as a sequence number in the test history rather than a clock time.</param>
/// <param name="Completed">
/// When the call ended, as a sequence number in the test history rather than a clock time. If the call's outcome is unknown, the value is
/// <see cref="LogicalTime.Never"/>.
/// </param>
public sealed record Operation<TCall, TReturn>(
    int Index, ProcessId Process, TCall Call, Completion Completion, TReturn? Return, LogicalTime Invoked, LogicalTime Completed)
{
    /// <summary>
    /// Returns whether this call ended before the given call started. A call with an unknown outcome never counts as ended.
    /// </summary>
    public bool Precedes(Operation<TCall, TReturn> other) => Completed < other.Invoked;

    /// <inheritdoc />
    public override string ToString() => Completion switch
    {
        Completion.Ok => $"#{Index} process {Process} [{Invoked}, {Completed}] {Call} -> {Return}",
        Completion.Fail => $"#{Index} process {Process} [{Invoked}, {Completed}] {Call} failed",
        _ => $"#{Index} process {Process} [{Invoked}, ...) {Call} -> ?",
    };
}

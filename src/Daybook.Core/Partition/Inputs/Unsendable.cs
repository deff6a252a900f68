namespace Daybook.Core.Partition;

/// <summary>
/// Grants and prepares carry the application's states and events, and writing those runs the application's code. If that fails, only the
/// command may fail, never the partition (invariant J7).
/// </summary>
internal static class Unsendable
{
    /// <summary>The message to send in place of one that could not be written; null if it has no values of the application.</summary>
    public static TransactionMessage? Substitute(TransactionMessage message, Exception why) => message switch
    {
        _ when why is OutOfMemoryException or DaybookException { IsTransient: true } => null,
        GrantMessage { Error: null, Targets.Length: > 0 } grant =>
            grant.Refused(Failed("state", grant.Targets.ToArray().Select(target => target.Stream), why)),
        // The participant can fold the new states from the events.
        PrepareMessage prepare when prepare.Writes.Any(write => write.State is not null) =>
            prepare.With(writes => writes.Select(write => write.WithoutState())),
        PrepareMessage { Proposals: [_, ..] } prepare =>
            prepare.RefusedBy(Failed("events", prepare.Writes.Select(write => write.Stream), why)),
        _ => null,
    };

    private static DaybookException Failed(string what, IEnumerable<StreamId> streams, Exception why) => new(ErrorCode.HandlerFailed,
        $"The {what} of '{string.Join("', '", streams)}' cannot be sent to another process, so nothing was written. " +
        $"{ExceptionText.Of(why)} Mark a computed property that may throw with [JsonIgnore].", why);
}

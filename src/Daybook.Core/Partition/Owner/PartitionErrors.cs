namespace Daybook.Core.Partition;

/// <summary>
/// How clients hear of the end of an ownership. The cause is a sentence, or an error, that does not state what happened to a client's work:
/// only the place that answers the client knows that.
/// </summary>
internal static class PartitionErrors
{
    private const string SendAgain = "Nothing was written; send again with the same id.";

    /// <summary>The cause of an ownership that its lease ended.</summary>
    public static DaybookException LeaseLost() => new(ErrorCode.NotOwner, "Its lease was lost.");

    /// <summary>The cause of an ownership that ends because another process is to have the partition.</summary>
    public static DaybookException Moves() => new(ErrorCode.NotOwner, "It moves to another process.");

    /// <summary>The cause of an ownership that ends so that the next one begins without its caches.</summary>
    public static DaybookException Restarts() =>
        new(ErrorCode.NotOwner, "It restarts to drop removed data from memory.") { Data = { [nameof(Restarts)] = true } };

    /// <summary>Whether an ownership ended with <see cref="Restarts"/>, which is no failure.</summary>
    public static bool IsRestart(DaybookException? why) => why?.Data.Contains(nameof(Restarts)) == true;

    /// <summary>The cause of an ownership that a handler ended.</summary>
    public static DaybookException HandlerStuck() =>
        new(ErrorCode.NotOwner, "A handler did not return; the partition recovers without it.");

    /// <summary>For a question that only a sure owner may answer.</summary>
    public static DaybookException Unsure(PartitionId partition) => new(ErrorCode.NotOwner,
        $"Partition {partition} may no longer be owned by this process: its lease is not valid at the moment. Try again; "
            + "nothing was written.");

    /// <summary>
    /// For work that nothing was written of and never will be. The cause may be an append of unknown outcome, but that was somebody else's:
    /// this work can simply be sent again.
    /// </summary>
    public static DaybookException NothingWritten(PartitionId partition, DaybookException why) =>
        why.Code is ErrorCode.Closed ? why
            : new DaybookException(ErrorCode.NotOwner, $"Partition {partition} has lost its owner. {Cause(why)} {SendAgain}", why);

    /// <summary>For a command whose id another one has.</summary>
    /// <param name="work">The command.</param>
    /// <param name="recorded">The name of the command that was recorded under the id.</param>
    public static DaybookException Reused(WriteRequest work, string recorded) => new(ErrorCode.CommandIdReused,
        $"The id {work.Id} belongs to the command '{recorded}' that was sent earlier, and was reused for " +
        $"'{work.Name}'{(recorded == work.Name ? ", with other content" : "")}. Give each command a unique id; nothing was written.");

    /// <summary>For a command whose id an append has. An import appends the events of a command under its id, without its content, so
    /// an identical retry cannot be told from another command.</summary>
    public static DaybookException ReusedAfterAppend(WriteRequest work) => new(ErrorCode.CommandIdReused,
        $"The id {work.Id} belongs to appended or imported events, and was sent again for '{work.Name}'. If this is a retry, the command " +
        "may have taken effect: do not resend it with a new id. Read the stream to check. This attempt wrote nothing.");

    /// <summary>For a request whose receipt neither matches that of an accepted one, nor shows that it is another.</summary>
    public static DaybookException ReusedOrRepeated(WriteRequest work) => new(ErrorCode.CommandIdReused,
        $"A request with the id {work.Id} was accepted, but it had other headers or claims, or its data was erased. If this is a retry, " +
        "do not resend it with a new key. This attempt wrote nothing.");

    /// <summary>For a new command while no id can leave the window.</summary>
    public static DaybookException IndexLags(PartitionId partition) => new(ErrorCode.Overloaded,
        $"The command index of partition {partition} has fallen behind, so it cannot record more command ids. {SendAgain}");

    /// <summary>For a command that has used up its time before it is decided. Clients treat it like any other timeout.</summary>
    public static DaybookException WaitedTooLong(PartitionId partition) => new(ErrorCode.Unavailable,
        $"The command has waited too long for partition {partition} (option RequestTimeout): a partition that it needs is unavailable, " +
        "or the cluster has more load than it can take. This attempt wrote nothing; send again with the same id.");

    /// <summary>For a command that its sender sheds under lasting overload.</summary>
    public static DaybookException Backlogged(PartitionId partition) => new(ErrorCode.Overloaded,
        $"Partition {partition} gets more commands than it can decide. This attempt wrote nothing; send again later with the same id.");

    /// <summary>For a caller in the owner's process whose command is decided, and has no outcome at the end of the timeout.</summary>
    public static InDoubtException NotDurableInTime(PartitionId partition) => new(ErrorCode.Unavailable,
        $"Partition {partition} has decided the command, but could not record it in time (option RequestTimeout).");

    public static DaybookException HeadsLag(PartitionId partition) => new(ErrorCode.Overloaded,
        $"Partition {partition} cannot write its stream index, and has no memory for more changes; its log has the cause. {SendAgain}");

    /// <summary>For a request whose stream may be in a run that cannot be read.</summary>
    public static DaybookException HeadsUnreadable(PartitionId partition, Exception why) => new(ErrorCode.Unavailable,
        $"Partition {partition} cannot read its stream index, so it cannot tell which streams exist. This attempt wrote nothing; try " +
        $"again. If the error persists, run 'daybook doctor'. The read failed with: {ExceptionText.Of(why)}", why);

    public static DaybookException HeadsDamaged(PartitionId partition, LedgerId ledger) => new(ErrorCode.Unavailable,
        $"Ledger {ledger} of the stream index of partition {partition} is damaged or lost. The next owner rebuilds it from the journal.");

    public static DaybookException HeadsLost(PartitionId partition, LedgerId ledger, string reason, ErrorCode code, Exception why) => new(
        code, $"Ledger {ledger} of the stream index of partition {partition} is damaged or lost, and cannot be rebuilt because " +
        $"{reason}. Restore the book from a backup. The read failed with: {ExceptionText.Of(why)}", why);

    /// <summary>For a request whose id may be in a part of the index that cannot be read.</summary>
    public static DaybookException IndexUnreadable(PartitionId partition, Exception why) => new(ErrorCode.Unavailable,
        $"Partition {partition} cannot read its command index, so it cannot tell whether the id was used before. This attempt wrote " +
        $"nothing; send again with the same id. The read failed with: {ExceptionText.Of(why)}", why);

    /// <summary>For a question that only a later owner can answer.</summary>
    public static DaybookException Superseded(PartitionId partition) => new(ErrorCode.NotOwner,
        $"Partition {partition} has a later owner than this process. Try again; nothing was written.");

    /// <summary>For a command whose id may be in a partition that does not respond.</summary>
    public static DaybookException IdUnchecked(Exception why) => why is DaybookException { Code: ErrorCode.Closed } closed ? closed : new(
        why is DaybookException { Code: ErrorCode.NotOwner or ErrorCode.Overloaded } known ? known.Code : ErrorCode.Unavailable,
        "Another partition cannot say whether the command's id was used before (option CommandIdScope). This attempt wrote nothing; " +
        $"send again with the same id. The cause: {ExceptionText.Of(why)}", why);

    /// <summary>For a takeover that cannot reach the ledgers whose commands it must index.</summary>
    public static DaybookException NotIndexed(PartitionId partition, DaybookException why) => new(why.Code,
        $"Partition {partition} must index the ids of earlier commands before it accepts commands, which requires their ledgers, " +
        $"including offloaded ones. Nothing is lost; the next takeover continues where this one stopped. {why.Message}", why);

    /// <summary>For a request that finds no owner, while one is being sought.</summary>
    public static DaybookException NoOwner(PartitionId partition, DaybookException? why) => new(ErrorCode.NotOwner,
        $"Partition {partition} is not owned here at the moment. {(why is null ? "" : $"{Cause(why)} ")}{SendAgain}", why);

    /// <summary>For a request to a partition that no attempt will take over until somebody fixes the cause.</summary>
    public static DaybookException Stopped(PartitionId partition, DaybookException why) =>
        new(why.Code, $"Partition {partition} has no owner and cannot be taken over. {Cause(why)} Nothing was written.", why);

    /// <summary>For a command to such a partition, when an earlier attempt of it may be in the journal that cannot be read.</summary>
    public static Outcome.InDoubt Stopped(PartitionId partition, DaybookException why, CommandId command) => new(command,
        $"Partition {partition} has no owner and cannot be taken over ({why.Code}). {Cause(why)} This attempt wrote nothing, but an " +
        "earlier one may have been recorded; send again with the same id.");

    /// <summary>For a request to a book that its store has stopped. It is transient, because an earlier attempt of a command may have been
    /// recorded, and its sender must keep its id.</summary>
    public static DaybookException BookStopped(DaybookException why) =>
        new(ErrorCode.Unavailable, $"The book is stopped. {Cause(why)} This attempt wrote nothing.", why);

    /// <summary>For a command to a book that has found another book's read models. The next attempt may reach that book.</summary>
    public static DaybookException SecondBook(DaybookException conflict) => new(ErrorCode.Unavailable,
        "This book accepts no commands, because another book uses its read models. To run several replicas, give them one shared store " +
        $"instead of a folder each. {conflict.Message}", conflict);

    /// <summary>For an error that the next owner may not have.</summary>
    public static DaybookException OfOneNode(DaybookException why) => new(ErrorCode.Unavailable,
        $"The owner of the partition has failed ({why.Code}), and another node may take over; try again. {why.Message}", why);

    /// <summary>Whether a takeover will keep failing until an operator fixes the cause.</summary>
    public static bool IsPermanent(DaybookException why) => why is not InDoubtException && !why.IsTransient && !IsOvertaken(why);

    /// <summary>Whether a failure shows that the partition has a later owner.</summary>
    public static bool IsOvertaken(DaybookException? failure) =>
        failure?.Code is ErrorCode.StaleEpoch or ErrorCode.LedgerFenced or ErrorCode.LedgerClosed or ErrorCode.VersionMismatch;

    /// <summary>The cause as a sentence. A write of unknown outcome was somebody else's; what is known about it is why it failed.</summary>
    private static string Cause(DaybookException why) =>
        $"{(why is InDoubtException ? why.InnerException?.Message ?? "A write to its journal failed" : why.Message).TrimEnd('.')}.";

    /// <summary>For a process whose consumers cannot run. It is transient, because another process may own the partition.</summary>
    public static DaybookException Unfit(DaybookException refusal) =>
        new(ErrorCode.NotOwner, $"This process owns no partition, because its start has failed. {refusal.Message}", refusal);
}

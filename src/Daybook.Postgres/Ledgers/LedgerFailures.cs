using Daybook.Postgres.Store;

namespace Daybook.Postgres.Ledgers;

/// <summary>The errors that only the ledger store on PostgreSQL has.</summary>
internal static class LedgerFailures
{
    /// <summary>Translates what background work has caught.</summary>
    public static DaybookException From(Exception error, CancellationToken closing) => closing.IsCancellationRequested
        ? Closed(error)
        : error as DaybookException ?? new DaybookException(ErrorCode.StoreFailed, $"The ledger store failed: {error.Message}", error);

    public static DaybookException Closed(Exception? inner = null) => new(ErrorCode.Closed, "The ledger store was closed.", inner);

    public static DaybookException ReadsLate(StoreDatabase database) =>
        new(ErrorCode.Unavailable, $"The {database} did not finish earlier reads within {database.Options.Timeout}.");

    public static InDoubtException InDoubt(DaybookException cause) =>
        new(cause.Code, $"The entries may or may not have been stored. {cause.Message}", cause);

    public static DaybookException OrderBroken(StoreDatabase database, Exception? inner) => new(ErrorCode.Unavailable,
        $"Another process has fenced or deleted a ledger that this one was writing in {database}. Appends to the other ledgers may " +
        "depend on the rejected ones, so they failed too.", inner);

    public static DaybookException EntriesLost(StoreDatabase database, DaybookException error) => new(ErrorCode.Corrupted,
        $"Entries that were acknowledged are gone from {database}, although it has later ones: its tables were changed, or its address " +
        "leads to two servers. This process writes nothing more until it is restarted.", error.InnerException);

    /// <summary>For a call that came after the failure, and so has written nothing.</summary>
    public static DaybookException WriterEnded(LedgerId ledger, DaybookException failure) =>
        new(failure.Code, $"The writer of ledger {ledger} has stopped because an earlier commit failed. {failure.Message}", failure);

    public static DaybookException WritersNotReleased(DaybookException? failure) => new(ErrorCode.Unavailable,
        "No ledger can be created until the writers whose appends have failed are disposed.", failure);
}

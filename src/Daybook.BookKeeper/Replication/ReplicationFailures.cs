using Microsoft.Extensions.Logging;

namespace Daybook.BookKeeper.Replication;

/// <summary>Collects and logs the failures of a pass over all ledgers, so that the pass can continue.</summary>
internal sealed partial class ReplicationFailures(ILogger log)
{
    public List<ReplicationFailure> All { get; } = [];

    /// <summary>Runs a step for a ledger, or for its fragment from <paramref name="first"/> on.</summary>
    public async ValueTask TryAsync(LedgerId ledger, EntryId? first, Func<ValueTask> step)
    {
        try
        {
            await step().ConfigureAwait(false);
        }
        catch (BookKeeperException e)
        {
            if (e.Error != BookKeeperError.NoSuchLedgerMetadata) // else it was deleted since it was listed
                Add(ledger, first, e);
        }
    }

    public void Add(LedgerId ledger, EntryId? first, BookKeeperException error)
    {
        All.Add(new ReplicationFailure(ledger, first, error));
        Failed(log, ledger, error.Message);
    }

    [LoggerMessage(7015, LogLevel.Warning, "Ledger {Ledger} could not be re-replicated: {Reason}")]
    private static partial void Failed(ILogger logger, LedgerId ledger, string reason);
}

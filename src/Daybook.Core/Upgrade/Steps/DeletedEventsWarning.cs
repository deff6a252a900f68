using Daybook.Core.Log;
using Microsoft.Extensions.Logging;

namespace Daybook.Core.Upgrade;

/// <summary>
/// Warns about read models that 0.1.0 may have left incomplete. It parked a projection at truncated records, but passed over expired events
/// and the gaps in a re-partitioned book. A truncation may have deleted the evidence of both.
/// </summary>
internal static class DeletedEventsWarning
{
    /// <summary>Runs before the book records that a later release has opened it, so a crash cannot lose the warning.</summary>
    public static async ValueTask RunAsync(StoredBook book, bool hasRetention, ILogger logger, CancellationToken cancellationToken)
    {
        if (await book.PredatesProgressAsync(cancellationToken).ConfigureAwait(false)
            && await book.ReadJournalsAsync(cancellationToken).AnyAsync(MayHideGapsAsync, cancellationToken).ConfigureAwait(false))
            logger.UnknownCompleteness();

        async ValueTask<bool> MayHideGapsAsync(StoredJournal journal, CancellationToken token) =>
            (journal.Start.Value > 0 && (hasRetention || book.Former is not null))
            || await journal.HasExpiredAsync(token).ConfigureAwait(false);
    }
}

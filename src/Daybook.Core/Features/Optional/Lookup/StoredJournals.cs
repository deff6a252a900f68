using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Scheduling;

namespace Daybook.Core.Features;

/// <summary>Searches the journals of a stored book, without its owners and without the application's types.</summary>
internal sealed class StoredJournals(StoredBook book, PartitionMap map) : ICommandJournals
{
    private (PartitionId Partition, JournalSearch? Search)? _open;

    public PartitionMap Map => map;

    /// <summary>The commands of one replayed partition can take much memory.</summary>
    public int AtOnce => 1;

    public async ValueTask<LoggedCommand?> FindAsync(PartitionId partition, CommandId id, CancellationToken cancellationToken) =>
        await StoredPartition.ReplayAsync(book.Ledgers, book.Coordinator, partition, cancellationToken).ConfigureAwait(false) is { } stored
        && await stored.FindAsync(id, cancellationToken).ConfigureAwait(false) is { } found
            ? LoggedCommand.Of(default, found.Header, found.Outcome)
            : null;

    public async ValueTask<CommandPage> SearchAsync(PartitionId partition, CommandSearch search, CancellationToken cancellationToken)
    {
        if (_open?.Partition != partition)
            _open = (partition, await OpenAsync(partition, cancellationToken).ConfigureAwait(false));
        return _open?.Search is { } journal ? await journal.RunAsync(search, cancellationToken).ConfigureAwait(false) : new([], null);
    }

    public string? TypeOf(ulong fingerprint) =>
        CommandFingerprint.IsOf(CommandFingerprint.Append, fingerprint) ? CommandFingerprint.Append : null;

    /// <returns>Null for a partition that never had an owner.</returns>
    private async ValueTask<JournalSearch?> OpenAsync(PartitionId partition, CancellationToken cancellationToken)
    {
        if (await book.ReadJournalAsync(partition, cancellationToken).ConfigureAwait(false) is not { HasLedgers: true })
            return null;
        var feed = await LedgerFeed.OpenAsync(
            partition, book.Ledgers, book.Coordinator, Scheduler.ThreadPool, TimeProvider.System, cancellationToken).ConfigureAwait(false);
        var range = await feed.RangeAsync(cancellationToken).ConfigureAwait(false);
        return new JournalSearch(partition, new JournalSummaries(feed.Reader) { Refresh = feed.RefreshAsync }, range.End);
    }
}

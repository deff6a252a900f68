using Daybook.Core.Log;

namespace Daybook.Cli.Books;

/// <summary>A partition of a book as its next owner would find it, without becoming one: what is confirmed of its journal,
/// replayed.</summary>
/// <param name="Id">Its number.</param>
/// <param name="Journal">Its records.</param>
/// <param name="State">What they add up to.</param>
internal sealed record LookedAtPartition(PartitionId Id, JournalReader Journal, PartitionState State)
{
    /// <summary>More than any book remembers, so that a command is found as long as its owner finds it.</summary>
    private const int MostCommands = 10_000_000;

    /// <summary>Reads single streams.</summary>
    public EventStreamReader Streams => new(Id, Journal);

    /// <summary>A stream as it is now; null when it has no events.</summary>
    public StreamView? ViewOf(StreamId stream) => State.Streams.Find(stream.Value) is { Version: > 0 } head
        ? new StreamView(head.Version, head.Last, head.Snapshot, head.SnapshotVersion, null)
        : null;

    /// <returns>Null for a partition that never had an owner.</returns>
    public static async Task<LookedAtPartition?> ReplayAsync(LookedAtBook book, PartitionId id, CancellationToken cancellationToken)
    {
        var key = JournalIdentity.KeyOf(id);
        if (await book.Coordinator.ReadAsync(key, cancellationToken).ConfigureAwait(false) is not { } record)
            return null;
        var journal = new JournalReader(
            book.Ledgers, key, JournalManifest.Parse(key, record.Value.Span), new ChainPages(book.Coordinator, key));
        var recovery = new PartitionRecovery(MostCommands, warning => throw warning);
        return new LookedAtPartition(id, journal,
            await recovery.RunAsync(journal, new JournalOffset(long.MaxValue), cancellationToken).ConfigureAwait(false));
    }
}

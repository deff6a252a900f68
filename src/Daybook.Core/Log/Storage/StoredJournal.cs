namespace Daybook.Core.Log;

/// <summary>A partition's journal as its manifest described it when it was read. Reading it does not disturb the owner.</summary>
/// <param name="Partition">Whose journal it is.</param>
/// <param name="Reader">Reads its entries.</param>
internal sealed record StoredJournal(PartitionId Partition, JournalReader Reader)
{
    /// <summary>The epoch of its latest owner.</summary>
    public Epoch Epoch => Reader.Manifest.Epoch;

    /// <summary>The first offset that has not been truncated.</summary>
    public JournalOffset Start => Reader.Manifest.Start;

    /// <summary>False until its first takeover has ended.</summary>
    public bool HasLedgers => Reader.Manifest.Recent.Count > 0;

    /// <inheritdoc cref="JournalExtent.MayLackRecords"/>
    public bool MayLackRecords => Start.Value > 0 || Reader.Manifest.BeganWithoutEvents;

    public RecoveryPoint? RecoveryPoint => Reader.Manifest.RecoveryPoint;

    /// <inheritdoc cref="JournalManifest.WritesAt"/>
    public Version Level => Reader.Manifest.WritesAt;

    /// <inheritdoc cref="JournalManifest.HasAllTimers"/>
    public bool HasAllTimers => Reader.Manifest.HasAllTimers;

    /// <summary>Whether a takeover has begun to index its command ids, and has not finished.</summary>
    public bool IsBeingIndexed => Reader.Manifest.Commands is { IsAdopting: true };

    /// <summary>Its ledgers, oldest first.</summary>
    public async ValueTask<IReadOnlyList<JournalLedger>> ReadLedgersAsync(CancellationToken cancellationToken) =>
        (await Reader.WholeAsync(cancellationToken).ConfigureAwait(false)).Ledgers;

    /// <summary>Whether events were truncated or have expired, here or in the book that it was re-partitioned from.</summary>
    public async ValueTask<bool> LacksEventsAsync(CancellationToken cancellationToken) =>
        Start.Value > 0 || Reader.Manifest.BeganWithoutEvents || await HasExpiredAsync(cancellationToken).ConfigureAwait(false);

    /// <summary>Whether events have expired in the ledgers that it still has.</summary>
    public async ValueTask<bool> HasExpiredAsync(CancellationToken cancellationToken) =>
        (await ReadLedgersAsync(cancellationToken).ConfigureAwait(false)).Any(link => link.Rewritten is not null);
}

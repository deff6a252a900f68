using System.Diagnostics.CodeAnalysis;
using System.Text;
using Daybook.Core.Log;
using Daybook.Ledgers;
using Daybook.Scheduling;

namespace Daybook.Coordination;

/// <summary>
/// For storage providers: helpers that make a book usable again after its storage was rolled back to an earlier, consistent state.
/// </summary>
/// <remarks>
/// New events will reuse the offsets of lost ones, so the book needs a new id, as after a restore. No process may run the book meanwhile.
/// </remarks>
public static class BookRollback
{
    /// <summary>
    /// Reads a book's unique id from its metadata store. Returns null if there is no book, or if it has moved to other storage.
    /// </summary>
    /// <returns>Null if the coordinator has no book, or if the book was promoted to other stores.</returns>
    public static async ValueTask<Guid?> ReadIdAsync(ICoordinator coordinator, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(coordinator);
        return IdIn(await coordinator.ReadAsync(BookKeys.Id, cancellationToken).ConfigureAwait(false));
    }

    /// <summary>
    /// Gives a book a new id after its storage was rolled back, and writes that id into its subscriptions' saved positions. If the call
    /// fails, retry with the same id.
    /// </summary>
    public static async ValueTask ChangeIdAsync(ICoordinator coordinator, Guid id, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(coordinator);
        var identity = await coordinator.ReadAsync(BookKeys.Id, cancellationToken).ConfigureAwait(false);
        if (IdIn(identity) is not { } former)
            return;
        foreach (var key in await coordinator.ListAsync(BookKeys.Subscriptions, cancellationToken).ConfigureAwait(false))
        {
            if (await coordinator.ReadAsync(key, cancellationToken).ConfigureAwait(false) is not { } record)
                continue;
            var state = SubscriptionState.Parse(record);
            if (BookPosition.Parse(state.Position) is var position && position.Book != former)
                continue;
            var moved = state with { Position = new BookPosition(id, [.. position.Places]).ToString(), Members = [] };
            await coordinator.UpdateAsync(key, moved.ToBytes(), record.Version, cancellationToken).ConfigureAwait(false);
        }
        await coordinator.UpdateAsync(BookKeys.Id, Encoding.ASCII.GetBytes(id.ToString("D")), identity!.Version, cancellationToken)
            .ConfigureAwait(false);
    }

    /// <summary>
    /// Keeps the certificate of a book's replicas and silos for its next id, which would otherwise get a new one. Call it before
    /// <see cref="ChangeIdAsync"/> if stopped silos may still be running, because they refuse any other certificate. The first silo
    /// that has run for ten minutes under the next id replaces it.
    /// </summary>
    [Experimental("DAYBOOK900")]
    public static async ValueTask KeepCertificateAsync(ICoordinator coordinator, Guid id, CancellationToken cancellationToken = default)
    {
        if (await ReadIdAsync(coordinator, cancellationToken).ConfigureAwait(false) is { } former)
            await ReplicaSecret.RelabelAsync(coordinator, former, id, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>
    /// After a storage rollback has lost the newest events, moves each subscription that had read them back to its last valid position.
    /// </summary>
    /// <remarks>It also drops the subscription's parked events that were lost in the rollback.</remarks>
    [Experimental("DAYBOOK900")]
    public static async ValueTask RewindSubscriptionsAsync(
        ILedgerStore ledgers, ICoordinator coordinator, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(ledgers);
        ArgumentNullException.ThrowIfNull(coordinator);
        long[]? ends = null;
        foreach (var key in await coordinator.ListAsync(BookKeys.Subscriptions, cancellationToken).ConfigureAwait(false))
        {
            ends ??= [.. (await ReadEndsAsync(ledgers, coordinator, cancellationToken).ConfigureAwait(false)).Select(end => end.Value)];
            if (await coordinator.ReadAsync(key, cancellationToken).ConfigureAwait(false) is { } record)
                await RewindAsync(coordinator, record, ends, cancellationToken).ConfigureAwait(false);
        }
        if (ends is not null)
            await LetterCopies.DropLostParkedAsync(new LetterStore(coordinator), ends, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>
    /// Returns the position at which each partition's event log now ends. After a database has lost commits, a saved position beyond
    /// these ends refers to lost events.
    /// </summary>
    /// <remarks>A checkpoint beyond that offset means that its reader has processed records that were later lost.</remarks>
    [Experimental("DAYBOOK900")]
    public static async ValueTask<IReadOnlyList<JournalOffset>> ReadEndsAsync(
        ILedgerStore ledgers, ICoordinator coordinator, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(ledgers);
        ArgumentNullException.ThrowIfNull(coordinator);
        var partitions = await StoredBook.ReadPartitionsAsync(coordinator, cancellationToken).ConfigureAwait(false) ?? 0;
        var stored = await RelocatedLedgers.OfBookAsync(ledgers, coordinator, cancellationToken).ConfigureAwait(false);
        var ends = new JournalEnds(stored, coordinator, partitions, _ => null, Scheduler.ThreadPool, TimeProvider.System);
        return Array.ConvertAll(await ends.MeasureAsync(cancellationToken).ConfigureAwait(false), end => end.Next);
    }

    private static async ValueTask RewindAsync(
        ICoordinator coordinator, CoordinationRecord record, long[] ends, CancellationToken cancellationToken)
    {
        var (state, progress) = (SubscriptionState.Parse(record), new ProgressRecords(coordinator));
        var name = ProgressRecords.OfSubscription(record.Key[(BookKeys.Subscriptions.Length + 1)..]);
        var position = BookPosition.Parse(state.Position);
        for (var i = 0; i < ends.Length; i++)
        {
            var (partition, end) = (new PartitionId(i), new JournalOffset(ends[i]));
            var kept = await progress.ReadAsync(name, partition, cancellationToken).ConfigureAwait(false);
            if (kept?.Next > end)
                kept = await progress.ChangeAsync(name, partition, found => found!.UpTo(end), cancellationToken).ConfigureAwait(false);
            if (position.Places[i].CompareTo(new ReadPlace(end)) > 0)
                position = position.With(partition, new ReadPlace(kept?.Next ?? end));
        }
        await coordinator.UpdateAsync(record.Key, state.Rewound(position, ends).ToBytes(), record.Version, cancellationToken)
            .ConfigureAwait(false);
    }

    private static Guid? IdIn(CoordinationRecord? record) =>
        record is not null && Guid.TryParseExact(Encoding.ASCII.GetString(record.Value.Span), "D", out var id) ? id : null;
}

using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Scheduling;

namespace Daybook.Core.Features;

/// <summary>Reads outcomes from the book's store, because a standby cannot reach the owner. The end of a journal becomes readable with a
/// delay, so finding nothing proves nothing.</summary>
internal sealed class StandbyOutcomes(Book book)
{
    private readonly AsyncLock _replaying = new(book.Scheduler);
    private readonly Dictionary<PartitionId, WeakReference<StoredPartition?>> _replays = [];

    public bool IsStandby => book.Beginning.IsWhole && book.Storage.Value is not null && book.HeadOf(BookOutboxes.Lead) is null;

    /// <returns>Null if the id is not recorded, or belongs to another command.</returns>
    public async ValueTask<Outcome?> FindAsync(OutboxEntry entry, CancellationToken cancellationToken)
    {
        var streams = await OutboxTargets.OfAsync(book.Client, entry, cancellationToken).ConfigureAwait(false);
        var partition = book.Client.Partitions.Map.Of(new StreamId(streams?[0] ?? entry.Stream));
        using var turn = await _replaying.EnterAsync(cancellationToken).ConfigureAwait(false);
        if (_replays.TryGetValue(partition, out var last) && last.TryGetTarget(out var earlier)
            && await FindAsync(earlier, entry, cancellationToken).ConfigureAwait(false) is { } outcome)
            return outcome; // callers that wait together share a replay
        var stored = book.Storage.Value!;
        var replay = await StoredPartition.ReplayAsync(stored.Ledgers, stored.Coordinator, partition, cancellationToken)
            .ConfigureAwait(false);
        _replays[partition] = new(replay);
        return await FindAsync(replay, entry, cancellationToken).ConfigureAwait(false);
    }

    private async ValueTask<Outcome?> FindAsync(StoredPartition? replay, OutboxEntry entry, CancellationToken cancellationToken) =>
        replay is not null && await replay.FindAsync(new(entry.Id), cancellationToken).ConfigureAwait(false) is { } found
        && !CommandFingerprint.Differ(found.Header.Fingerprint, entry.Fingerprint)
            ? book.Model.Open(found.Outcome)
            : null;
}

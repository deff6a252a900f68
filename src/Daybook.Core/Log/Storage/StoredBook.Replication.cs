using Daybook.Coordination;
using Daybook.Ledgers;

namespace Daybook.Core.Log;

/// <content>The record of the quorums and rack policy. Only the ledger store knows its content.</content>
internal sealed partial record StoredBook
{
    /// <summary>The settings to record; null if the store has none, or takes them from the record.</summary>
    public IReplicationSettings? Replication { get; private init; }

    public ValueTask<CoordinationRecord?> ReadReplicationAsync(CancellationToken cancellationToken) =>
        Coordinator.ReadAsync(BookKeys.Replication, cancellationToken);

    /// <summary>Creates or changes the record, if there is a book.</summary>
    /// <returns>Whether the book has the record now.</returns>
    public async ValueTask<bool> RecordReplicationAsync(Func<ReadOnlyMemory<byte>, byte[]> change, CancellationToken cancellationToken)
    {
        if (await ReadIdAsync(cancellationToken).ConfigureAwait(false) is null)
            return false;
        await new CheckRecords(BookKeys.Replication).ChangeAsync(Coordinator, found => change(found?.Value ?? default), cancellationToken)
            .ConfigureAwait(false);
        return true;
    }

    private static async ValueTask<IReplicationSettings?> FollowReplicationAsync(
        ILedgerStore store, ICoordinator records, CancellationToken cancellationToken)
    {
        if (store is not IReplicationSettings { FollowsRecord: true } follower)
            return store as IReplicationSettings;
        if (await records.ReadAsync(BookKeys.Replication, cancellationToken).ConfigureAwait(false) is { } record)
            follower.Follow(record.Value);
        return null;
    }
}

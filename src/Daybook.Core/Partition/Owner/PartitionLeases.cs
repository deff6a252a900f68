using Daybook.Coordination;

namespace Daybook.Core.Partition;

/// <summary>The leases by which partitions are owned; each counts the epochs of its partition.</summary>
internal static class PartitionLeases
{
    /// <summary>Waits for the lease of a partition. That of the first is the book's where there is such a one,
    /// and is released with the book.</summary>
    public static async ValueTask<ILease> AcquireAsync(PartitionId partition, OwnedBook owned, CancellationToken cancellationToken) =>
        partition.Value == 0 && owned.Lease is { } lease
            ? new SharedLease(lease)
            : await owned.Storage.AcquireLeaseAsync(partition, cancellationToken).ConfigureAwait(false);

    /// <summary>The book's lease as that of its first partition, whose owner may end many times before the book is released.</summary>
    private sealed class SharedLease(ILease lease) : ILease
    {
        public string Name => lease.Name;

        public Epoch Epoch => lease.Epoch;

        public bool IsValid => lease.IsValid;

        public CancellationToken Lost => lease.Lost;

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;
    }
}

using Daybook.Core.Partition;

namespace Daybook.Testing.Tests.Clusters;

/// <summary>Makes a simulated book batch at the slightest contention. Its other limits, which the seed chose, select the sizes.</summary>
internal static class EagerBatches
{
    public static void Install(DaybookBuilder book) =>
        book.Setup.Adjust(seams => seams with { Limits = limits => Eager(seams.Limits(limits)) });

    /// <summary>Small entries split the records of a batch, so that a crash can keep a part of them.</summary>
    private static PartitionLimits Eager(PartitionLimits limits) => limits with
    {
        BatchThreshold = 1 + (limits.EntriesInFlight / 4),
        MaxBatchCommands = limits.SnapshotEvery < 4 ? limits.SnapshotEvery + 1 : limits.MaxBatchCommands,
        MaxRecordBytes = WalletHandlers.MaxRecordBytes,
        BatchBytes = limits.RecoveryPointEvery % 2 == 0 ? 200 : limits.BatchBytes,
    };
}

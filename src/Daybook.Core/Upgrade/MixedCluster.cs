using Daybook.Coordination;
using Daybook.Core.Log;

namespace Daybook.Core.Upgrade;

/// <summary>Keeps silos and spread replicas from joining processes whose messages between partitions are not versioned by level.</summary>
internal static class MixedCluster
{
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>, naming the older processes.</exception>
    public static async ValueTask RefuseAsync(StoredBook book, CancellationToken cancellationToken)
    {
        if (await book.FindOlderProcessesAsync(BookLevels.V03, cancellationToken).ConfigureAwait(false) is [_, ..] older)
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"A release of Daybook before {BookLevels.V03} is running on this book: {string.Join(", ", older)}. Silos and replicas " +
                "with SpreadPartitions cannot run next to it. Stop all older processes, and then start the new ones. A process that has " +
                "crashed counts until its leases expire.");
    }
}

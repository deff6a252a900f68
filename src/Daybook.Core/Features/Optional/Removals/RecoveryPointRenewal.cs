using Daybook.Core.Partition;
using Daybook.Scheduling;

namespace Daybook.Core.Features;

/// <summary>For removals that drop streams. An earlier recovery point may name them. A new one does not, and it flushes their heads to the
/// runs, where the removal drops them.</summary>
internal static class RecoveryPointRenewal
{
    private const int MostLooks = 15;

    private static readonly Backoff s_pauses = new(TimeSpan.FromMilliseconds(5), TimeSpan.FromSeconds(5));

    public static async ValueTask RunAsync(RemovalHost host, PartitionOwner owner, CancellationToken cancellationToken)
    {
        var head = owner.Feed.Head;
        owner.DemandRecoveryPoint();
        for (var looks = 1; owner.Journal.Manifest.RecoveryPoint is not { Heads: not null } point || point.Offset < head; looks++)
        {
            if (looks > MostLooks)
                throw new DaybookException(ErrorCode.Unavailable, $"Partition {owner.Id} has not written a recovery point yet.");
            await host.Scheduler.DelayAsync(s_pauses.After(looks), host.Time, cancellationToken).ConfigureAwait(false);
        }
    }
}

using System.Diagnostics;

namespace Bank.Cluster;

/// <summary>Times the takeover of the partitions of a silo that was killed or frozen.</summary>
/// <param name="cluster">The silos.</param>
/// <param name="own">The book of this process; null if it is only a client.</param>
internal sealed class TakeoverClock(LocalCluster cluster, IBookStatus? own)
{
    private static readonly TimeSpan s_interval = TimeSpan.FromMilliseconds(50);

    /// <summary>One line about the last takeover; none before the first.</summary>
    public string[] Lines { get; private set; } = [];

    /// <summary>Kills or freezes a silo, and waits for the takeover. It gives up if the silo is thawed first.</summary>
    public async Task FailAsync(Silo silo, ChildSignal signal, CancellationToken cancellationToken)
    {
        var lost = silo.Owned;
        silo.Send(signal);
        var clock = Stopwatch.StartNew();
        while (!lost.All(partition => HasNewOwner(partition.Key, partition.Value)))
        {
            await Task.Delay(s_interval, cancellationToken);
            if (signal == ChildSignal.Stop && !silo.IsFrozen)
                return;
        }
        Lines = [$"Takeover from silo {silo.Number}: {lost.Count} partitions had new owners after {clock.Elapsed.TotalSeconds:0.0} s"];
    }

    private bool HasNewOwner(int partition, long epoch) =>
        cluster.Silos.Any(silo => silo.Owned.GetValueOrDefault(partition) > epoch)
        || (own is not null && OwnedPartitions.Of(own).GetValueOrDefault(partition) > epoch);
}

namespace Daybook;

/// <summary>
/// Tells a client that is cut off from a silo from one whose silo has failed. A failure affects all clients, and must not take them all out
/// of service. But then the other silos soon claim its partitions. If they do not, they still reach the silo, and only this client cannot.
/// </summary>
/// <remarks>One writer at a time, and any number of readers.</remarks>
internal sealed class ClientReach(ClusterNetwork network, TimeProvider time)
{
    /// <summary>Twice the time after which silos claim the partitions of a silent one.</summary>
    public static readonly TimeSpan Patience = 2 * ServingTimes.Grace;

    private Dictionary<object, long> _silentSince = [];
    private volatile string? _problem;

    /// <summary>Null unless this client has been cut off for <see cref="Patience"/>.</summary>
    public string? Problem => _problem;

    /// <summary>Call it about once a second.</summary>
    public void Check(int partitions)
    {
        var missing = Enumerable.Range(0, partitions).Count(number => !network.IsClaimed(new PartitionId(number)));
        var now = time.GetTimestamp();
        var silent = missing == 0 ? [] : network.FindSilent();
        _silentSince = silent.ToDictionary(silo => silo, silo => _silentSince.GetValueOrDefault(silo, now));
        var lost = _silentSince.Where(each => time.GetElapsedTime(each.Value) >= Patience).Select(each => each.Key).ToList();
        _problem = lost is [] ? null
            : $"This client cannot reach {missing} of {partitions} partitions, because these active silos do not respond through any " +
                $"gateway: {string.Join(", ", lost)}. Check the network between this client and their gateways.";
    }
}

namespace Daybook.Postgres.Coordination;

/// <summary>
/// Decides when another process's session has expired: when this process has seen no renewal for a whole lease time, by its own monotonic
/// clock. The server's clock is not used, because it can jump at a failover.
/// </summary>
internal sealed class SessionWatch(TimeProvider time)
{
    private Dictionary<SessionBeat, long> _firstSeen = [];

    internal SessionBeat[] Expired =>
        [.. _firstSeen.Where(seen => time.GetElapsedTime(seen.Value) >= seen.Key.LeaseTime).Select(seen => seen.Key)];

    /// <summary>The time until the next session expires unless it is renewed; <see cref="TimeSpan.MaxValue"/> if none will.</summary>
    internal TimeSpan NextExpiry => _firstSeen.Select(seen => seen.Key.LeaseTime - time.GetElapsedTime(seen.Value))
        .Where(left => left > TimeSpan.Zero).DefaultIfEmpty(TimeSpan.MaxValue).Min();

    /// <summary>Records the sessions that hold the leases which this process waits for.</summary>
    internal void Observe(IEnumerable<SessionBeat> holders)
    {
        var now = time.GetTimestamp();
        _firstSeen = holders.Distinct().ToDictionary(holder => holder, holder => _firstSeen.GetValueOrDefault(holder, now));
    }

    /// <summary>Starts over. After an outage of the server, holders get a whole lease time to renew.</summary>
    internal void Reset() => _firstSeen.Clear();
}

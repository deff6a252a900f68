using Daybook.Coordination;

namespace Daybook.Postgres.Watching;

/// <summary>How long a successor waits for a silent process, before it takes its leases or ends its transactions.</summary>
internal static class RevocationTime
{
    /// <summary>A session renews five times in its lease time.</summary>
    internal static TimeSpan For(TimeSpan leaseTime) => new[] { ReadLease.Duration, leaseTime * 0.3 }.Max();
}

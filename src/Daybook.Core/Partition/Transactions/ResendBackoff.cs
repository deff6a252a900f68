namespace Daybook.Core.Partition;

/// <summary>Counts the periodic checks in which another partition has not responded about a transaction, and says when to resend.</summary>
internal struct ResendBackoff
{
    /// <summary>Up to this many checks, each one resends. That is about as long as a failover takes.</summary>
    private const int FrequentChecks = 16;

    /// <summary>After that, one in this many does. It bounds how long locks outlast an outage (invariant T11).</summary>
    private const int Interval = 8;

    /// <summary>After this many checks, a coordinator gives up.</summary>
    private const int MaxChecks = 60;

    private int _checks;

    public readonly bool IsExhausted => _checks > MaxChecks;

    /// <summary>Counts a check.</summary>
    /// <returns>True when it is time to resend. Never at the first check, which may come right after the send.</returns>
    public bool IsDue() => ++_checks > 1 && (_checks <= FrequentChecks || _checks % Interval == 0);

    /// <summary>Whether a resend that is due also goes to a partition that keeps sending (<see cref="PeerActivity"/>). Those pauses double,
    /// so that resends do not take the processors from the work that they ask about.</summary>
    public readonly bool IsDueIfActive => _checks > FrequentChecks || int.IsPow2(_checks);

    /// <summary>The other partition has responded.</summary>
    public void Reset() => _checks = 0;
}

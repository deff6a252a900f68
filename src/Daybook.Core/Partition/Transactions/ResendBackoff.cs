namespace Daybook.Core.Partition;

/// <summary>Counts the periodic checks in which another partition has not responded about a transaction, and says when to resend.</summary>
internal struct ResendBackoff
{
    /// <summary>Up to this many checks, each one may resend. That is about as long as a failover takes.</summary>
    private const int FrequentChecks = 16;

    /// <summary>After that, one in this many does. It bounds how long locks outlast an outage (invariant T11).</summary>
    private const int Interval = 8;

    /// <summary>After this many checks, a coordinator gives up.</summary>
    private const int MaxChecks = 60;

    private int _repeatedAt;

    public int Checks { readonly get; private set; }

    /// <summary>Whether it has waited so long that every resend that is due is sent, whatever <see cref="Resender{TBranch}"/> has found.
    /// </summary>
    public readonly bool IsLong => Checks >= FrequentChecks;

    public readonly bool IsExhausted => Checks > MaxChecks;

    /// <summary>Counts a check.</summary>
    /// <returns>True when it is time to resend. Never at the first check, which may come right after the send.</returns>
    public bool IsDue() => ++Checks > 1 && (Checks <= FrequentChecks || Checks % Interval == 0);

    /// <summary>Counts a resend that is no probe, if the wait has doubled since the last. The response may only be waiting for a lock.
    /// </summary>
    public bool TryRepeat()
    {
        if (Checks < 2 * _repeatedAt)
            return false;
        _repeatedAt = Checks;
        return true;
    }

    /// <summary>The other partition has responded.</summary>
    public void Reset() => this = default;
}

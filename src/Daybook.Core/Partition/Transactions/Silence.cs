namespace Daybook.Core.Partition;

/// <summary>For how many checks another partition has sent nothing about a transaction, and when to ask it again.</summary>
internal struct Silence
{
    /// <summary>For so many checks it is asked at each: about as long as a partition needs for its next owner.</summary>
    private const int Often = 16;

    /// <summary>After those it is asked once in this many checks. That bounds how long locks outlast an outage (invariant T11).</summary>
    private const int Interval = 8;

    /// <summary>The number of checks after which it will not answer.</summary>
    private const int Most = 60;

    private int _checks;

    public readonly bool IsOver => _checks > Most;

    /// <summary>Counts a check.</summary>
    /// <returns>True when it is time to ask again: at each check first, then at a fixed interval. Never at the first,
    /// which may follow at once.</returns>
    public bool Check() => ++_checks > 1 && (_checks <= Often || _checks % Interval == 0);

    public void Break() => _checks = 0;
}

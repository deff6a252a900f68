using Daybook.Core.Model;

namespace Daybook.Core.Partition;

/// <summary>Tells decisions about pending timers, which no partition keeps in memory.</summary>
internal interface IPendingTimers
{
    /// <summary>Reads what an aggregate has under the name of a timer, including every acknowledged command.</summary>
    ValueTask<FoundTimer> FindAsync(Target aggregate, string name, CancellationToken cancellationToken);

    /// <summary>Reads the names of the timers that an aggregate has set and not cancelled, including every acknowledged command.</summary>
    /// <param name="aggregate">The aggregate.</param>
    /// <param name="known">An earlier result, so that only later events are read.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    ValueTask<TimerNames> FindNamesAsync(Target aggregate, TimerNames known, CancellationToken cancellationToken);

    /// <summary>Warns that a decision about a timer has found one with the same name in another candidate.</summary>
    /// <param name="command">The name of the command.</param>
    /// <param name="addressed">The aggregate that gets the decision's event.</param>
    /// <param name="other">The other candidate.</param>
    /// <param name="isKept">Whether the other's timer stays.</param>
    void Report(string command, AggregateModel addressed, AggregateModel other, bool isKept);
}

/// <summary>What an aggregate has under the name of a timer.</summary>
/// <param name="Version">The version of the aggregate for which this holds.</param>
/// <param name="Command">The stored name of the timer's command; null if no timer is pending.</param>
/// <param name="Candidates">Its <see cref="CandidatesHeader"/>; null for none.</param>
internal readonly record struct FoundTimer(long Version, string? Command, string? Candidates);

/// <summary>The timers that an aggregate may have at a version. Some may have fired.</summary>
internal sealed record TimerNames(long Version, string[] Names)
{
    public static TimerNames None { get; } = new(0, []);
}

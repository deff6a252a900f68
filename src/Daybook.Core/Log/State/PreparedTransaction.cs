using Daybook.Core.Common;

namespace Daybook.Core.Log;

/// <summary>A yes of this partition that still waits for the decision (invariant T2).</summary>
/// <param name="Id">The transaction.</param>
/// <param name="At">The prepared record: the events stand there and nowhere else.</param>
/// <param name="Writes">What it will do to each stream once committed, by name.</param>
internal readonly record struct PreparedTransaction(TransactionId Id, Location At, StreamWrite[] Writes)
{
    /// <summary>Whether one of its groups <see cref="EventGroup.IsFollower"/>. The record that commits it then states where the previous
    /// events of its streams are.</summary>
    public bool IsFollower { get; init; }

    /// <summary>The time of its events in UTC ticks; 0 if a recovery point below level 0.3.0 has named it.</summary>
    public long Time { get; init; }
}

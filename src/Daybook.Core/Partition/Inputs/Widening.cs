using Daybook.Core.Model;

namespace Daybook.Core.Partition;

/// <summary>
/// The aggregates of an attempt that has had to lock more than it began with. An attempt cannot release single locks, so it may hold some
/// that only an earlier decision needed. The next attempt does not inherit those.
/// </summary>
/// <param name="All">All that the attempt holds or is about to lock.</param>
/// <param name="Initial">How many of them it began with; they come first.</param>
/// <param name="Needed">Those that its last decision needs.</param>
/// <param name="MustRestart">See <see cref="WriteRequest.MustRestart"/>.</param>
internal sealed record Widening(Target[] All, int Initial, HashSet<StreamId> Needed, bool MustRestart)
{
    /// <summary>How many aggregates the attempt has added and no longer needs.</summary>
    public int Abandoned => All.Skip(Initial).Count(target => !Needed.Contains(target.Stream));

    /// <summary>The aggregates that the next attempt begins with.</summary>
    public Target[] Inherited() => Array.FindAll(All, target => Needed.Contains(target.Stream));
}

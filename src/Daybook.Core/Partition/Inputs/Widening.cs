using Daybook.Core.Model;

namespace Daybook.Core.Partition;

/// <summary>
/// The aggregates of an attempt that has had to lock more than it began with. An attempt cannot release single locks, so it may hold some
/// that only an earlier decision needed. The next attempt does not inherit those.
/// </summary>
/// <param name="Inherited">The aggregates that its last decision needs. The next attempt begins with them.</param>
/// <param name="Initial">How many aggregates it began with.</param>
/// <param name="Abandoned">How many it has added and no longer needs.</param>
/// <param name="Rounds">How often it has added some.</param>
/// <param name="MustRestart">See <see cref="WriteRequest.MustRestart"/>.</param>
internal sealed record Widening(Target[] Inherited, int Initial, int Abandoned, int Rounds, bool MustRestart)
{
    public static Widening Of(Target[] all, int initial, HashSet<StreamId> needed, int rounds, bool mustRestart) =>
        needed.Count == all.Length
            ? new(all, initial, 0, rounds, mustRestart)
            : new(Array.FindAll(all, target => needed.Contains(target.Stream)), initial,
                all.Skip(initial).Count(target => !needed.Contains(target.Stream)), rounds, mustRestart);
}

using Daybook.Core.Log;

namespace Daybook.Core.Features;

/// <summary>Remembers which orders have got the last numbers, as far as this process knows them. Not thread-safe.</summary>
internal sealed class RemovalHistory
{
    private const int MostSteps = 32;

    private readonly List<(RemovalNumbers Before, List<FollowedOrder> Orders)> _steps = [];

    /// <summary>Notes that the numbers have changed.</summary>
    /// <param name="before">The numbers that were noted last.</param>
    /// <param name="after">The numbers now.</param>
    /// <param name="known">The orders that wait in this process.</param>
    public void Note(RemovalNumbers before, RemovalNumbers after, List<FollowedOrder> known)
    {
        if (after.Last == before.Last)
            return;
        var tokens = after.Orders.Except(before.Orders).ToHashSet();
        var orders = known.FindAll(order => tokens.Contains(order.Token));
        if (after.Last < before.Last || orders.Count < tokens.Count || tokens.Count is 0 or >= RemovalNumbers.MostOrders)
            _steps.Clear();
        else
            _steps.Add((before, orders));
        _steps.RemoveRange(0, Math.Max(0, _steps.Count - MostSteps));
    }

    /// <summary>The removals after a number that need a refold of a projection; null if some are not known.</summary>
    public List<RemovalScope>? After(long followed, RemovalImpact impact)
    {
        var first = _steps.FindLastIndex(step => impact.LastIn(step.Before) <= followed);
        return first < 0 ? null :
        [
            .. _steps.Skip(first).SelectMany(step => step.Orders).Where(order => order.Changes.Any(impact.NeedsRefold))
                .Select(order => order.Scope),
        ];
    }
}

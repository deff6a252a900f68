using System.Text.Json;

namespace Daybook.Core.Log;

/// <summary>Finds damage in the record of a subscription that still is valid JSON.</summary>
internal static class SubscriptionCheck
{
    /// <exception cref="JsonException">Something is missing or out of range.</exception>
    public static SubscriptionState Valid(SubscriptionState? state)
    {
        if (state is not { Filter: not null, Position: not null, Members: not null, Parked: not null })
            throw new JsonException("A member is missing.");
        var partitions = PartitionsOf(state.Position);
        if (state.GroupPartition < 0 || state.GroupPartition >= partitions)
            throw new JsonException("The partition of its group does not exist.");
        return state.Members.All(member => member is { Id: not null, Partitions: not null, Attempt: null or { Event: not null } })
            && state.Parked.Concat(state.Replayed ?? []).All(parked => parked is { Stream: not null, Reason: not null, Partition: >= 0 }
                && parked.Partition < partitions)
            && (state.Attempts ?? []).All(attempt => attempt is { Event: not null })
            ? state
            : throw new JsonException("A subscriber, a parked event or an attempt is incomplete.");
    }

    private static int PartitionsOf(string position)
    {
        try
        {
            return BookPosition.Parse(position).Places.Length;
        }
        catch (DaybookException e)
        {
            throw new JsonException("Its position is damaged.", e);
        }
    }
}

using System.Collections.Concurrent;
using Daybook.Scheduling;

namespace Daybook.Orleans.Partitions;

/// <summary>
/// Sends a client's requests straight to the silo that owns their partition, those for all partitions of a silo together. A client cannot
/// choose a gateway, but Orleans keeps using the same one for a grain, and an <see cref="IRelayGrain"/> runs on its gateway. So each relay
/// is a lane to some silo, and the client tries relays until it has one for each partition. A lane that is out of date costs a detour.
/// </summary>
/// <param name="relays">Gets the relay with a key.</param>
/// <param name="self">Takes the responses.</param>
/// <param name="log">Logs calls that cannot be sent.</param>
/// <param name="scheduler">Runs the sending.</param>
/// <param name="time">Spaces the checks.</param>
internal sealed class GatewayLanes(Func<int, IRelayGrain> relays, Func<IAnswers> self, SendLog log, Scheduler scheduler, TimeProvider time)
{
    /// <summary>How often a lane that is in use is asked for its partitions.</summary>
    public static readonly TimeSpan CheckEvery = TimeSpan.FromMilliseconds(500);

    /// <summary>Bounds the activations on a gateway when clients cannot reach every silo and keep searching.</summary>
    private const int Keys = 1024;

    private readonly ConcurrentDictionary<PartitionId, Lane> _lanes = new();
    private int _lastKey = scheduler.NewRandom().Next(Keys); // clients that share a relay would wait for each other

    /// <returns>False if the partition has no lane.</returns>
    public bool TrySend(PartitionId partition, Letter letter)
    {
        if (!_lanes.TryGetValue(partition, out var lane))
            return false;
        lane.Outbox.Add(new AddressedLetter(partition.Value, letter));
        return true;
    }

    /// <summary>Tries another relay, and uses it for those of its silo's partitions that have no lane. Never throws.</summary>
    public Task SearchAsync()
    {
        var lane = new Lane(relays(Interlocked.Increment(ref _lastKey) & (Keys - 1)));
        lane.Outbox = new Outbox<AddressedLetter>(
            log.Watching<AddressedLetter>(letters => SendAsync(lane, letters)), static each => each.Letter.Bytes.Length, scheduler);
        return CheckAsync(lane);
    }

    private Task SendAsync(Lane lane, AddressedLetter[] letters)
    {
        if (time.GetElapsedTime(lane.CheckedAt) >= CheckEvery)
            _ = CheckAsync(lane);
        return lane.Relay.DeliverAsync(self(), letters);
    }

    private async Task CheckAsync(Lane lane)
    {
        lane.CheckedAt = time.GetTimestamp();
        var owned = await OwnedAsync(lane.Relay).ConfigureAwait(false);
        foreach (var known in _lanes)
        {
            if (known.Value == lane && !owned.Contains(known.Key.Value))
                _lanes.TryRemove(known);
        }
        foreach (var partition in owned)
            _lanes.TryAdd(new PartitionId(partition), lane);
    }

    private static async Task<HashSet<int>> OwnedAsync(IRelayGrain relay)
    {
        try
        {
            return [.. await relay.OwnedAsync().ConfigureAwait(false)];
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            return []; // its partitions are reached through their grains
        }
    }

    private sealed class Lane(IRelayGrain relay)
    {
        public IRelayGrain Relay => relay;

        public Outbox<AddressedLetter> Outbox { get; set; } = null!;

        public long CheckedAt { get; set; }
    }
}

using System.Runtime.InteropServices;
using Daybook.Core.Log;
using Daybook.Core.Model;

namespace Daybook.Core.Partition;

/// <summary>The part of a batch that is in one partition, as its coordinator sees it.</summary>
/// <param name="partition">The partition.</param>
/// <param name="targets">The targets there, by name.</param>
internal struct TransactionPart(PartitionId partition, ReadOnlyMemory<Target> targets)
{
    [ThreadStatic]
    private static List<Place>? t_order;

    public PartitionId Partition { get; } = partition;

    public ReadOnlyMemory<Target> Targets { get; } = targets;

    /// <summary>Whether its partition has been asked for locks.</summary>
    public bool IsAsked { get; set; }

    /// <summary>Whether its streams are locked.</summary>
    public bool IsLocked { get; set; }

    /// <summary>What the participant answered when it had locked them; null before, and for the coordinator's own streams.</summary>
    public GrantMessage? Grant { get; set; }

    /// <summary>The epoch in which the participant granted the locks; 0 when there is no <see cref="Grant"/>.</summary>
    public readonly Epoch Epoch => Grant?.Epoch ?? default;

    /// <summary>What the members write to the streams of a participant, in their order.</summary>
    public Proposal[] Proposals { get; set; } = [];

    /// <summary>Its vote is missing.</summary>
    public bool IsAwaited { get; set; }

    /// <summary>Groups targets by partition; partitions in their order, targets by name: the one global order of locks (invariant
    /// T10).</summary>
    /// <param name="targets">In any order.</param>
    /// <param name="map">Has the partition of each.</param>
    /// <param name="reused">Takes the parts if its length fits.</param>
    public static TransactionPart[] Split(Target[] targets, PartitionMap map, TransactionPart[] reused)
    {
        var order = t_order ??= [];
        order.Clear();
        for (var i = 0; i < targets.Length; i++)
            order.Add(new Place(map.Of(targets[i].Stream), targets[i].Stream.Value, i));
        order.Sort();
        var places = CollectionsMarshal.AsSpan(order);

        var count = 1;
        for (var i = 1; i < places.Length; i++)
            count += places[i].Partition != places[i - 1].Partition ? 1 : 0;
        var parts = reused.Length == count ? reused : new TransactionPart[count];
        for (int part = 0, start = 0; part < count; start += parts[part++].Targets.Length)
            parts[part] = First(places[start..], targets);
        return parts;
    }

    /// <summary>Where the part of a partition stands; -1 for nowhere.</summary>
    public static int PlaceOf(PartitionId partition, TransactionPart[] parts)
    {
        var place = parts.Length - 1;
        while (place >= 0 && parts[place].Partition != partition)
            place--;
        return place;
    }

    /// <summary>This part with more streams, which are sorted by name too. Its partition must be asked again.</summary>
    public readonly TransactionPart With(ReadOnlySpan<Target> added)
    {
        var all = new Target[Targets.Length + added.Length];
        var held = Targets.Span;
        for (int i = 0, j = 0; i + j < all.Length;)
            all[i + j] = j == added.Length || (i < held.Length && held[i].Stream < added[j].Stream) ? held[i++] : added[j++];
        return new(Partition, all) { IsAsked = IsAsked };
    }

    private static TransactionPart First(ReadOnlySpan<Place> places, Target[] all)
    {
        var length = 1;
        while (length < places.Length && places[length].Partition == places[0].Partition)
            length++;
        if (length == 1)
            return new TransactionPart(places[0].Partition, all.AsMemory(places[0].Index, 1));
        var targets = new Target[length];
        for (var i = 0; i < length; i++)
            targets[i] = all[places[i].Index];
        return new TransactionPart(places[0].Partition, targets);
    }

    private readonly record struct Place(PartitionId Partition, string Name, int Index) : IComparable<Place>
    {
        public int CompareTo(Place other) => Partition.CompareTo(other.Partition) is var byPartition and not 0
            ? byPartition
            : string.CompareOrdinal(Name, other.Name);
    }
}

using Daybook.Projections;
using Daybook.Reactions;

namespace Daybook.Testing.Tests.Ordering;

/// <param name="Command">The number of its command.</param>
/// <param name="Part">Its index in that command.</param>
[EventType("order.rang")]
public sealed record Rang(int Command, int Part);

public sealed record Bell
{
    public static Bell Create(Rang _) => new();

    public Bell Apply(Rang _) => this;
}

public sealed record Ring(int Bell, int Number);

public sealed record RingBoth(int First, int Second, int Number);

public static class Bells
{
    public static Decision Handle(Ring command, Bell? bell) => Decision.Emit(new Rang(command.Number, 0));

    public static Decision Handle(RingBoth command, Bell? first, Bell? second) =>
        Decision.On(command.First).Emit(new Rang(command.Number, 0)).On(command.Second).Emit(new Rang(command.Number, 1));

    internal static object Any(Random random, int number) => random.Next(12) is var bell && random.Next(2) == 0
        ? new Ring(bell, number)
        : new RingBoth(bell, (bell + random.Next(1, 12)) % 12, number);

    internal static ValueTask<List<Rang>> ByRecordAsync(Book book) =>
        book.Streams.ReadAllAsync().Select(each => (Rang)each.Deserialize()).ToListAsync();

    internal static ValueTask<List<Rang>> ByCommandAsync(Book book) =>
        book.Streams.ReadTransactionsAsync().SelectMany(each => each.Events).Select(each => (Rang)each.Deserialize()).ToListAsync();
}

/// <summary>A hash of events that depends on their sequence.</summary>
public sealed record Chain(int Count, int Hash)
{
    public const string Key = "all";

    public static Chain After(Chain? before, Rang next) =>
        new((before?.Count ?? 0) + 1, unchecked(((before?.Hash ?? 0) * 1_000_003) + (next.Command * 2) + next.Part));

    public static Chain? Of(IEnumerable<Rang> events) => events.Aggregate(default(Chain), After);
}

[Projection("chain")]
public class ChainProjection : IDocumentProjection<Chain>
{
    public IEnumerable<string> KeysOf(ProjectedEvent projected) => [Chain.Key];

    /// <summary>Fails at the last event of a command with a negative number: -1 has one event, and -2 has two.</summary>
    public Chain? Apply(string key, Chain? document, ProjectedEvent projected) =>
        (Rang)projected.Body is var rang && rang.Command + rang.Part == -1
            ? throw new InvalidOperationException("The bell is cracked.")
            : Chain.After(document, rang);
}

[Projection("chain", Version = 2)]
public sealed class NextChainProjection : ChainProjection;

[Projection("chain", Order = ProjectionOrder.ByPartition)]
public sealed class ParallelChainProjection : ChainProjection;

public sealed record Watermarks(Chain? Chain, Dictionary<int, long> Highest);

/// <summary>Ignores every offset below the highest that it has seen in a partition.</summary>
[Projection("watermarks", Order = ProjectionOrder.ByRecord)]
public sealed class WatermarkProjection : IDocumentProjection<Watermarks>
{
    public IEnumerable<string> KeysOf(ProjectedEvent projected) => [Chain.Key];

    public Watermarks? Apply(string key, Watermarks? document, ProjectedEvent projected)
    {
        var ((partition, offset), highest) = (projected.Recorded.Position, document?.Highest ?? []);
        return offset.Value < highest.GetValueOrDefault(partition.Value)
            ? document
            : new(Chain.After(document?.Chain, (Rang)projected.Body), new(highest) { [partition.Value] = offset.Value });
    }
}

[Reaction("listener", InOrder = true, Start = ReactionStart.Beginning)]
public sealed class Listener : IReaction
{
    /// <summary>What it has got in the simulation that runs on this thread.</summary>
    [field: ThreadStatic]
    internal static List<Rang>? Heard { get; set; }

    public bool Concerns(ProjectedEvent projected) => true;

    public ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken)
    {
        Heard!.Add((Rang)context.Event);
        return default;
    }
}

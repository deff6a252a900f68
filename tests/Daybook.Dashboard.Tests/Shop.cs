using Daybook.Projections;
using Daybook.Reactions;

namespace Daybook.Dashboard.Tests;

public sealed record Order(string Item, int Pieces);

public sealed record Take(string Item, int Pieces);

public sealed record Move(string From, string To, int Pieces);

[EventType("shop.ordered.v1")]
public sealed record Ordered(int Pieces);

[EventType("shop.taken.v1")]
public sealed record Taken(int Pieces);

public sealed record Stock(int Pieces, int Orders)
{
    public static Stock Create(Ordered e) => new(e.Pieces, 1);

    public Stock Apply(Ordered e) => new(Pieces + e.Pieces, Orders + 1);

    public Stock Apply(Taken e) => this with { Pieces = Pieces - e.Pieces };
}

public static class StockHandlers
{
    public static Decision Handle(Order c, Stock? item) => Decision.Emit(new Ordered(c.Pieces));

    public static Decision Handle(Take c, Stock item) =>
        item.Pieces < c.Pieces ? Decision.Reject("sold-out") : Decision.Emit(new Taken(c.Pieces));

    public static Decision Handle(Move c, Stock from, Stock to) =>
        from.Pieces < c.Pieces ? Decision.Reject("sold-out")
            : Decision.On(c.From).Emit(new Taken(c.Pieces)).On(c.To).Emit(new Ordered(c.Pieces));
}

public sealed record Level(int Pieces);

/// <summary>Cannot take an order of 13 pieces, until somebody mends it.</summary>
[Projection("levels", Version = 1, Order = ProjectionOrder.ByPartition)]
public class Levels(Superstition superstition) : IDocumentProjection<Level>
{
    public IEnumerable<string> KeysOf(ProjectedEvent projected) => projected.Body is Ordered or Taken ? [projected.Recorded.Stream.Value]
        : [];

    public Level Apply(string key, Level? document, ProjectedEvent projected) => projected.Body switch
    {
        Ordered { Pieces: 13 } when superstition.IsHeld => throw new InvalidOperationException("No shelf has room for 13 pieces."),
        Ordered e => new Level((document?.Pieces ?? 0) + e.Pieces),
        Taken e => new Level(document!.Pieces - e.Pieces),
        _ => document!,
    };
}

public sealed class Superstition
{
    public bool IsHeld { get; set; } = true;
}

/// <summary>Orders again what is sold.</summary>
[Reaction("refill")]
public sealed class Refill : IReaction
{
    public bool Concerns(ProjectedEvent projected) => projected.Body is Taken { Pieces: > 90 };

    public async ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken) =>
        await context.SendAsync(new Order(context.Recorded.Stream.Value.Split('/', 2)[1], ((Taken)context.Event).Pieces),
            cancellationToken: cancellationToken);
}

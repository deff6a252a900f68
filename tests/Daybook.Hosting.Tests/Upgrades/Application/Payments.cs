using Daybook;
using Daybook.Projections;
using Daybook.Reactions;

namespace Acme.Stock;

/// <summary>Moves an amount between two of the template's items. A timer and a reaction each add it to a total.</summary>
public sealed record Pay(string From, string To, int Amount);

public static class PaymentHandlers
{
    public static Decision Handle(Pay c, Item? from, Item? to, CommandContext context) => Decision
        .On(c.From).Emit(new Added(-c.Amount))
        .On(c.From).Schedule(new Add("timers", c.Amount), context.Time.AddSeconds(1), $"payment-{c.Amount}")
        .On(c.To).Emit(new Added(c.Amount));
}

[Reaction("receipts")]
public sealed class Receipts : IReaction
{
    public bool Concerns(ProjectedEvent projected) => projected.Body is Added { Count: < 0 };

    public async ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken) =>
        await context.SendAsync(new Add("receipts", -((Added)context.Event).Count), cancellationToken: cancellationToken);
}

using Daybook.Projections;
using Daybook.Reactions;

namespace Daybook.Core.Tests.Timers;

// The order of docs/build/timers.md: a process over three aggregates.
[EventType("shop.placed")]
public sealed record Placed(decimal Total);

[EventType("shop.paid")]
public sealed record Paid;

[EventType("shop.failed")]
public sealed record Failed(string Why);

[EventType("shop.charged")]
public sealed record Charged(decimal Total);

[EventType("shop.refunded")]
public sealed record Refunded;

[EventType("shop.shipped")]
public sealed record Shipped;

public enum Stage
{
    Placed,
    Paid,
    Failed,
}

public sealed record Order(Stage Stage)
{
    public static Order Create(Placed e) => new(Stage.Placed);

    public Order Apply(Paid e) => this with { Stage = Stage.Paid };

    public Order Apply(Failed e) => this with { Stage = Stage.Failed };
}

public sealed record Payment(bool IsCharged)
{
    public static Payment Create(Charged e) => new(true);

    public static Payment Create(Refunded e) => new(false);

    public Payment Apply(Refunded e) => this with { IsCharged = false };
}

public sealed record Shipment
{
    public static Shipment Create(Shipped e) => new();
}

public sealed record Place(string Order, decimal Total);

public sealed record Charge(string Order, decimal Total);

public sealed record Confirm(string Order);

public sealed record Ship(string Order);

public sealed record Fail(string Order, string Why);

public sealed record Refund(string Order);

public static class OrderHandlers
{
    public static Decision Handle(Place c, Order? order, CommandContext context) => order is null
        ? Decision.Emit(new Placed(c.Total)).Schedule(new Fail(c.Order, "not paid in time"), context.Time.AddMinutes(15), "payment")
        : Decision.Reject("placed-before");

    public static Decision Handle(Confirm c, Order order) =>
        order.Stage == Stage.Placed ? Decision.Emit(new Paid()).Cancel("payment") : Decision.Nothing;

    public static Decision Handle(Fail c, Order order) => order.Stage switch
    {
        Stage.Placed => Decision.Emit(new Failed(c.Why)),
        Stage.Paid when c.Why == "out-of-stock" => Decision.Emit(new Failed(c.Why)),
        _ => Decision.Nothing,
    };

    public static Decision Handle(Charge c, [KeyedBy("Order")] Payment? payment) => payment is not null
        ? Decision.Reject("closed")
        : c.Total > 1000 ? Decision.Reject("declined") : Decision.Emit(new Charged(c.Total));

    public static Decision Handle(Refund c, [KeyedBy("Order")] Payment? payment) =>
        payment is { IsCharged: false } ? Decision.Nothing : Decision.Emit(new Refunded());

    public static Decision Handle(Ship c, [KeyedBy("Order")] Shipment? shipment) =>
        c.Order.StartsWith("rare", StringComparison.Ordinal) ? Decision.Reject("out-of-stock") : Decision.Emit(new Shipped());
}

[Reaction("order_steps")]
public sealed class OrderSteps : IReaction
{
    public bool Concerns(ProjectedEvent projected) => projected.Body is Placed or Charged or Paid or Failed;

    public async ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken)
    {
        var order = context.Recorded.Stream.Value.Split('/', 2)[1];
        object next = context.Event switch
        {
            Placed placed => new Charge(order, placed.Total),
            Charged => new Confirm(order),
            Paid => new Ship(order),
            _ => new Refund(order),
        };
        if (await context.SendAsync(next, cancellationToken: cancellationToken) is Outcome.Rejected rejected && next is Ship)
            await context.SendAsync(new Fail(order, rejected.Reason), "compensate", cancellationToken: cancellationToken);
    }
}

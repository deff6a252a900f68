namespace Daybook.Benchmarks.Application;

internal static partial class Shop
{
    /// <summary>Each event has the number of the order that caused it, so that the right read models can be computed.</summary>
    private interface INumbered
    {
        long Number { get; }
    }

    [EventType("shop.placed.v1")]
    private sealed record Placed(long Number, string? Note) : INumbered;

    [EventType("shop.paid.v1")]
    private sealed record Paid(long Number) : INumbered;

    [EventType("shop.shipped.v1")]
    private sealed record Shipped(long Number) : INumbered;

    [EventType("shop.cancelled.v1")]
    private sealed record Cancelled(long Number) : INumbered;

    [EventType("shop.returned.v1")]
    private sealed record Returned(long Number) : INumbered;

    [EventType("shop.reviewed.v1")]
    private sealed record Reviewed(long Number) : INumbered;

    [EventType("shop.invoiced.v1")]
    private sealed record Invoiced(long Number, string Document) : INumbered;

    [EventType("shop.registered.v1")]
    private sealed record Registered(long Number, [PersonalData] string? Name) : INumbered;

    [EventType("shop.credited.v1")]
    private sealed record Credited(long Number) : INumbered;

    [EventType("shop.moved.v1")]
    private sealed record Moved(long Number, int Points) : INumbered;

    [Aggregate("order")]
    private sealed record Order(long Number, string Status)
    {
        public static Order Create(Placed e) => new(e.Number, "placed");

        public Order Apply(Paid e) => this with { Status = "paid" };

        public Order Apply(Shipped e) => this with { Status = "shipped" };

        public Order Apply(Cancelled e) => this with { Status = "cancelled" };

        public Order Apply(Returned e) => this with { Status = "returned" };

        public Order Apply(Reviewed e) => this with { Status = "reviewed" };

        public Order Apply(Invoiced e) => this with { Status = "invoiced" };
    }

    [Aggregate("customer")]
    private sealed record Customer(string? Name)
    {
        public static Customer Create(Registered e) => new(e.Name);
    }

    [Aggregate("wallet")]
    private sealed record Wallet(long Points)
    {
        public static Wallet Create(Credited e) => new(1);

        public static Wallet Create(Moved e) => new(e.Points);

        public Wallet Apply(Credited e) => new(Points + 1);

        public Wallet Apply(Moved e) => new(Points + e.Points);
    }

    private sealed record Place(string Order, long Number, string Note, string Document);

    private sealed record Expire(string Order);

    private sealed record Register(string Customer, long Number, [PersonalData] string? Name);

    private sealed record Credit(string Wallet, long Number);

    private sealed record Give(string From, string To, long Number);

    private static class Handlers
    {
        public static Decision Handle(Place c, Order? order, CommandContext context) => order is not null ? Decision.Reject("exists")
            : Decision.Emit(new Placed(c.Number, c.Note)).And(SecondEvent(c.Number, c.Document))
                .Schedule(new Expire(c.Order), context.Time.AddDays(30), "expiry");

        public static Decision Handle(Expire c, Order order) => Decision.Emit(new Cancelled(order.Number));

        public static Decision Handle(Register c, Customer? customer) =>
            customer is null ? Decision.Emit(new Registered(c.Number, c.Name)) : Decision.Reject("exists");

        public static Decision Handle(Credit c, Wallet? wallet) => Decision.Emit(new Credited(c.Number));

        public static Decision Handle(Give c, Wallet? from, Wallet? to) =>
            Decision.On(c.From).Emit(new Moved(c.Number, -1)).On(c.To).Emit(new Moved(c.Number, 1));
    }
}

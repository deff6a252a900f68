namespace Daybook.Testing.Tests.Clusters;

/// <summary>Buyers and sellers whose keys collide, and who apply the same events.</summary>
public static class Trade
{
    public static Decision Handle(EnrollBuyer c, Buyer? buyer) => buyer is null ? Decision.Emit(new Enrolled()) : Decision.Reject("exists");

    public static Decision Handle(EnrollSeller c, Seller? seller) =>
        seller is null ? Decision.Emit(new Enrolled()) : Decision.Reject("exists");

    public static Decision Handle(EnrollBoth c, Buyer? buyer, Seller? seller) => buyer is null && seller is null
        ? Decision.On<Buyer>(c.Buyer).Emit(new Enrolled()).On<Seller>(c.Seller).Emit(new Enrolled())
        : Decision.Reject("exists");

    public static Decision Handle(Fund c, Buyer buyer) => Decision.Emit(new Posted(c.Amount));

    public static Decision Handle(Buy c, Buyer buyer, Seller seller) => buyer.Balance >= c.Amount
        ? Decision.On<Buyer>(c.Buyer).Emit(new Posted(-c.Amount)).On<Seller>(c.Seller).Emit(new Posted(c.Amount))
        : Decision.Reject("too-poor");

    /// <summary>The types of the keys select the aggregates.</summary>
    public static Decision Handle(Refund c, Seller seller, Buyer buyer) =>
        Decision.On(c.Seller).Emit(new Posted(-c.Amount)).On(c.Buyer).Emit(new Posted(c.Amount));

    public readonly record struct BuyerId(int Value);

    public readonly record struct SellerId(int Value);

    public sealed record EnrollBuyer(int Buyer);

    public sealed record EnrollSeller(int Seller);

    public sealed record EnrollBoth(int Buyer, int Seller);

    public sealed record Fund(int Buyer, int Amount);

    public sealed record Buy(int Buyer, int Seller, int Amount);

    public sealed record Refund(SellerId Seller, BuyerId Buyer, int Amount);

    [EventType("trade.enrolled")]
    public sealed record Enrolled;

    [EventType("trade.posted")]
    public sealed record Posted(int Amount);

    [Aggregate("buyer")]
    public sealed record Buyer(int Balance)
    {
        public static Buyer Create(Enrolled e) => new(0);

        public Buyer Apply(Posted e) => new(Balance + e.Amount);
    }

    [Aggregate("seller")]
    public sealed record Seller(int Balance)
    {
        public static Seller Create(Enrolled e) => new(0);

        public Seller Apply(Posted e) => new(Balance + e.Amount);
    }
}

using static Daybook.Testing.Tests.Clusters.Trade;

namespace Daybook.Testing.Tests.Clusters;

/// <summary>The handlers of <see cref="Trade"/> after the deploy that turns the edition on.</summary>
[DaybookEdition(1)]
public static class TradeInEdition
{
    public static Decision Handle(EnrollBuyer c, Buyer? buyer) => Trade.Handle(c, buyer);

    public static Decision Handle(EnrollSeller c, Seller? seller) => Trade.Handle(c, seller);

    public static Decision Handle(EnrollBoth c, Buyer? buyer, Seller? seller) => Trade.Handle(c, buyer, seller);

    public static Decision Handle(Fund c, Buyer buyer) => Trade.Handle(c, buyer);

    public static Decision Handle(Buy c, Buyer buyer, Seller seller) => Trade.Handle(c, buyer, seller);

    public static Decision Handle(Refund c, Seller seller, Buyer buyer) => Trade.Handle(c, seller, buyer);
}

using Daybook.Projections;
using Daybook.Reactions;

namespace Daybook.Benchmarks.Application;

internal static partial class Shop
{
    /// <summary>The last one comes with the next release.</summary>
    private static IChecked[] ReadModels() =>
    [
        new Orders(), new DailyOrders(), new RegionalOrders(), new DailyRevenue(), new PaymentMethods(), new Parcels(), new Carriers(),
        new Cancellations(), new DailyCancellations(), new Returns(), new ReturnReasons(), new Ratings(), new DailyInvoices(),
        new Signups(), new Rewards(), new DailyRewards(), new Gifts(), new Invoices(), new Contacts(), new Reviews(), new DailyProducts(),
    ];

    private static string DayOf(INumbered e) => $"{e.Number / 10_000}";

    [Projection("orders")]
    private sealed class Orders() : Tallying<Orders, Placed>(e => $"{e.Number:D9}");

    [Projection("daily_orders")]
    private sealed class DailyOrders() : Tallying<DailyOrders, Placed>(e => DayOf(e));

    [Projection("regional_orders", Categories = ["order"])]
    private sealed class RegionalOrders() : Tallying<RegionalOrders, Placed>(e => $"{e.Number % 3}");

    [Projection("daily_revenue")]
    private sealed class DailyRevenue() : Tallying<DailyRevenue, Paid>(e => DayOf(e));

    [Projection("payment_methods", Types = ["shop.paid.v1"])]
    private sealed class PaymentMethods() : Tallying<PaymentMethods, Paid>(e => $"{e.Number % 2}");

    [Projection("parcels")]
    private sealed class Parcels() : Tallying<Parcels, Shipped>(e => $"{e.Number:D9}");

    [Projection("carriers", Types = ["shop.shipped.v1"])]
    private sealed class Carriers() : Tallying<Carriers, Shipped>(e => $"{e.Number % 3}");

    [Projection("cancellations")]
    private sealed class Cancellations() : Tallying<Cancellations, Cancelled>(e => $"{e.Number}");

    [Projection("daily_cancellations", Types = ["shop.cancelled.v1"])]
    private sealed class DailyCancellations() : Tallying<DailyCancellations, Cancelled>(e => DayOf(e));

    [Projection("returns")]
    private sealed class Returns() : Tallying<Returns, Returned>(e => $"{e.Number}");

    [Projection("return_reasons", Types = ["shop.returned.v1"])]
    private sealed class ReturnReasons() : Tallying<ReturnReasons, Returned>(e => $"{e.Number % 7}");

    [Projection("ratings")]
    private sealed class Ratings() : Tallying<Ratings, Reviewed>(e => $"{e.Number % 97}");

    [Projection("daily_invoices", Types = ["shop.invoiced.v1"])]
    private sealed class DailyInvoices() : Tallying<DailyInvoices, Invoiced>(e => DayOf(e));

    [Projection("signups", Categories = ["customer"])]
    private sealed class Signups() : Tallying<Signups, Registered>(e => DayOf(e));

    [Projection("rewards")]
    private sealed class Rewards() : Tallying<Rewards, Credited>(e => WalletOf(e.Number));

    [Projection("daily_rewards", Categories = ["wallet"])]
    private sealed class DailyRewards() : Tallying<DailyRewards, Credited>(e => DayOf(e));

    [Projection("gifts", Order = ProjectionOrder.ByCommand)]
    private sealed class Gifts() : Tallying<Gifts, Moved>(e => DayOf(e));

    [Projection("invoices")]
    private sealed class Invoices() : Tallying<Invoices, Invoiced>(e => $"{e.Number}", e => e.Document);

    [Projection("contacts")]
    private sealed class Contacts() : Tallying<Contacts, Registered>(e => $"{e.Number}", e => e.Name);

    [Projection("reviews")]
    private sealed class Reviews() : Tallying<Reviews, Reviewed>(e => $"{e.Number}"), IIndexedProjection<Tally<Reviews>>
    {
        public void DeclareIndexes(DocumentIndexes<Tally<Reviews>> indexes) => indexes.By(tally => tally.Sum);
    }

    [Projection("daily_products")]
    private sealed class DailyProducts() : Tallying<DailyProducts, Placed>(e => $"{DayOf(e)}/{e.Number % 11}");

    [Reaction("welcome")]
    private sealed class Welcome : Crediting<Registered>;

    [Reaction("refund")]
    private sealed class Refund : Crediting<Cancelled>;

    [Reaction("exchange")]
    private sealed class Exchange : Crediting<Returned>;

    [Reaction("thanks")]
    private sealed class Thanks : Crediting<Reviewed>;

    [Reaction("rebate")]
    private sealed class Rebate : Crediting<Invoiced>;

    private abstract class Crediting<TEvent> : IReaction
        where TEvent : INumbered
    {
        public int Concurrency => 8;

        public bool Concerns(ProjectedEvent projected) => projected.Body is TEvent;

        public async ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken)
        {
            var number = ((TEvent)context.Event).Number;
            await context.SendAsync(new Credit(WalletOf(number), number), cancellationToken: cancellationToken);
        }
    }
}

using Daybook.Projections;
using Daybook.Reactions;

namespace Daybook.Orleans.Tests.Runbooks;

/// <summary>The releases of the shop in the runbooks.</summary>
internal static class ShopReleases
{
    /// <summary>Knows only the first form of a payment.</summary>
    public static DaybookBuilder First(DaybookBuilder book) =>
        Shared(book).AddHandlers(typeof(Old.Handlers)).AddProjection<Old.Totals, Sum>();

    public static DaybookBuilder Reading(DaybookBuilder book) => Upcasting(book).AddHandlers(typeof(New.ReadingHandlers));

    public static DaybookBuilder Writing(DaybookBuilder book) => Upcasting(book).AddHandlers(typeof(New.WritingHandlers));

    /// <summary>The first release, taught to read the second form.</summary>
    public static DaybookBuilder Taught(DaybookBuilder book) => First(book).AddUpcast<PaidInCurrency, Paid>(added => new(added.Amount));

    private static DaybookBuilder Shared(DaybookBuilder book) =>
        book.AddHandlers(typeof(CustomerHandlers)).AddReaction<Greet>().Configure(options => options.Partitions = 2);

    private static DaybookBuilder Upcasting(DaybookBuilder book) =>
        Shared(book).AddUpcast<Paid, PaidInCurrency>(old => new(old.Amount, "EUR")).AddProjection<New.Totals, Sum>();

    internal sealed record Pay(string Order, decimal Amount);

    internal sealed record Register(string Customer, [PersonalData] string? Name);

    [EventType("shop.paid.v1")]
    internal sealed record Paid(decimal Amount);

    [EventType("shop.paid.v2")]
    internal sealed record PaidInCurrency(decimal Amount, string Currency);

    [EventType("shop.registered.v1")]
    internal sealed record Registered([PersonalData] string? Name);

    internal sealed record Sum(decimal Total);

    internal sealed record Customer(string? Name)
    {
        public static Customer Create(Registered e) => new(e.Name);
    }

    internal static class CustomerHandlers
    {
        public static Decision Handle(Register c, Customer? customer) => Decision.Emit(new Registered(c.Name));
    }

    [Reaction("greet")]
    internal sealed class Greet : IReaction
    {
        public bool Concerns(ProjectedEvent projected) => projected.Body is Registered;

        public ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken) => default;
    }

    internal static class Old
    {
        internal sealed record Order(decimal Total)
        {
            public static Order Create(Paid e) => new(e.Amount);

            public Order Apply(Paid e) => new(Total + e.Amount);
        }

        internal static class Handlers
        {
            public static Decision Handle(Pay c, Order? order) => Decision.Emit(new Paid(c.Amount));
        }

        [Projection("totals", Version = 1)]
        internal sealed class Totals : IDocumentProjection<Sum>
        {
            public IEnumerable<string> KeysOf(ProjectedEvent projected) => projected.Body is Paid ? [projected.Recorded.Stream.Value] : [];

            public Sum Apply(string key, Sum? document, ProjectedEvent projected) =>
                new((document?.Total ?? 0) + ((Paid)projected.Body).Amount);
        }
    }

    internal static class New
    {
        internal sealed record Order(decimal Total)
        {
            public static Order Create(PaidInCurrency e) => new(e.Amount);

            public Order Apply(PaidInCurrency e) => new(Total + e.Amount);
        }

        internal static class ReadingHandlers
        {
            public static Decision Handle(Pay c, Order? order) => Decision.Emit(new Paid(c.Amount));
        }

        internal static class WritingHandlers
        {
            public static Decision Handle(Pay c, Order? order) => Decision.Emit(new PaidInCurrency(c.Amount, "EUR"));
        }

        [Projection("totals", Version = 2)]
        internal sealed class Totals : IDocumentProjection<Sum>
        {
            public IEnumerable<string> KeysOf(ProjectedEvent projected) =>
                projected.Body is PaidInCurrency ? [projected.Recorded.Stream.Value] : [];

            public Sum Apply(string key, Sum? document, ProjectedEvent projected) =>
                new((document?.Total ?? 0) + ((PaidInCurrency)projected.Body).Amount);
        }
    }
}

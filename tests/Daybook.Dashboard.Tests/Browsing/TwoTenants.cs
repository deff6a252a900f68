using Daybook.Projections;
using Daybook.Reactions;

namespace Daybook.Dashboard.Tests.Browsing;

/// <summary>A shop in which north, south and no tenant have the same keys, and each a timer, a rejection and a dead letter.</summary>
internal static class TwoTenants
{
    public const string Correlation = "cart";

    /// <summary>The ids as the tenants send them.</summary>
    public static CommandId Accepted { get; } = new(Guid.NewGuid());

    public static CommandId Rejected { get; } = new(Guid.NewGuid());

    public static async Task<RunningShop> StartAsync()
    {
        var shop = await RunningShop.StartWithOperatorAsync(
            book => book.AddHandlers(typeof(MemberHandlers)).AddTimers().AddReaction<Ship>(), partitions: 1);
        foreach (var book in new[] { shop.Book.ForTenant("south"), shop.Book.ForTenant("north"), shop.Book })
        {
            await book.SendAsync(new Order("ink", 5), Accepted, new() { CorrelationId = Correlation });
            await book.SendAsync(new Take("ink", 80), Rejected, new() { CorrelationId = Correlation });
            await book.SendAsync(new Join("ann", "a@b"), new CommandId(Guid.NewGuid()));
            await book.SendAsync(new Remind("ann", "renew", 7), new CommandId(Guid.NewGuid()));
        }
        await Wait.UntilAsync(async () => (await shop.GetAsync("api/dead-letters")).GetArrayLength() == 3, "the orders were given up");
        return shop;
    }

    /// <summary>Parks the projection at the order of a pen, and returns the offset of that event.</summary>
    public static async Task<long> ParkAsync(RunningShop shop, IDaybook book)
    {
        var outcome = await book.SendAsync(new Order("pen", 13), new CommandId(Guid.NewGuid()));
        await Wait.UntilAsync(async () => (await shop.GetAsync("api/overview")).GetProperty("halted").EnumerateArray()
            .Any(halt => halt.GetProperty("state").GetString() == "Parked"), "the projection is parked");
        return Assert.IsType<Outcome.Accepted>(outcome).Position.Offset.Value;
    }

    [Reaction("ship")]
    private sealed class Ship : IReaction
    {
        public RetryPolicy Retry { get; } = new() { Then = GiveUp.DeadLetter };

        public bool Concerns(ProjectedEvent projected) => projected.Body is Ordered { Pieces: 5 };

        public ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken) =>
            throw new InvalidOperationException("The carrier is closed.");
    }
}

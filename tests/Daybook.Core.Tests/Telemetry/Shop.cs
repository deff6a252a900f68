using Daybook.Projections;
using Daybook.Reactions;

namespace Daybook.Core.Tests.Telemetry;

/// <summary>A saga for tests of traces: an order is confirmed by a reaction, which sets a timer.</summary>
internal static class Shop
{
    /// <summary>Stands for personal data in the message of an exception.</summary>
    public const string Address = "ann@example.com";

    public static TimeSpan Pause { get; } = TimeSpan.FromMinutes(15);

    public static DaybookBuilder Builder() => new DaybookBuilder().UseMemory().AddHandlers(typeof(Handlers)).AddTimers();

    public static CommandId NewId() => new(Guid.NewGuid());

    [EventType("traces.changed")]
    internal sealed record Changed(string Order, string Step);

    internal sealed record Order(string Step)
    {
        public static Order Create(Changed e) => new(e.Step);

        public Order Apply(Changed e) => this with { Step = e.Step };
    }

    internal sealed record Place(string Order);

    internal sealed record Confirm(string Order);

    internal sealed record Expire(string Order);

    /// <summary>Places the order again, at once, so that the saga never ends.</summary>
    internal sealed record Renew(string Order);

    internal sealed record Refuse(string Order);

    internal sealed record Break(string Order);

    internal sealed record BreakLater(string Order);

    internal static class Handlers
    {
        public static Decision Handle(Place c, Order? order) => Decision.Emit(new Changed(c.Order, "placed"));

        public static Decision Handle(Confirm c, Order order, CommandContext context) => c.Order == "subscription"
            ? Decision.Emit(new Changed(c.Order, "confirmed")).Schedule(new Renew(c.Order), context.Time + Pause, "renewal")
            : Decision.Emit(new Changed(c.Order, "confirmed")).Schedule(new Expire(c.Order), context.Time + Pause, "unpaid");

        public static Decision Handle(Expire c, Order order) => Decision.Emit(new Changed(c.Order, "expired"));

        public static Decision Handle(Renew c, Order order, CommandContext context) =>
            Decision.Emit(new Changed(c.Order, "renewed")).Schedule(new Place(c.Order), context.Time, "again");

        public static Decision Handle(Refuse c, Order? order) => Decision.Reject("sold-out");

        public static Decision Handle(Break c, Order? order) => throw new FormatException(Address);

        public static Decision Handle(BreakLater c, Order? order, CommandContext context) =>
            Decision.Emit(new Changed(c.Order, "doomed")).Schedule(new Break(c.Order), context.Time + Pause, "doom");
    }

    [Reaction("confirmations")]
    internal sealed class Confirmations : IReaction
    {
        public bool Concerns(ProjectedEvent projected) => projected.Body is Changed { Step: "placed" };

        public async ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken) =>
            await context.SendAsync(new Confirm(((Changed)context.Event).Order), cancellationToken: cancellationToken);
    }
}

using Daybook.Projections;
using Daybook.Reactions;

namespace Daybook.Testing.Tests.Lives;

// An order reserves its amount and charges a card. If the card is declined, a timer cancels the order, which releases the amount. The
// states list their steps and no handler rejects a repetition, so a step that is lost or repeated shows.
[EventType("life.placed")]
public sealed record Placed(string Order, bool CardWorks, bool AddressWorks, int Deadline);

[EventType("life.advanced")]
public sealed record Advanced(string Order, string Step);

[EventType("life.posted")]
public sealed record Posted(string Step);

public sealed record Order(string Steps)
{
    public static Order Create(Placed e) => new("placed");

    public Order Apply(Advanced e) => new($"{Steps} {e.Step}");
}

public sealed record Payment(string Steps)
{
    public static Payment Create(Posted e) => new(e.Step);

    public Payment Apply(Posted e) => new($"{Steps} {e.Step}");
}

public sealed record Place(string Order, bool CardWorks, bool AddressWorks, int Deadline);

public sealed record Advance(string Order, string Step);

public sealed record Decline(string Order, int Deadline);

public sealed record Post(string Payment, string Step);

public static class OrderHandlers
{
    public static Decision Handle(Place c, Order? order) => order is null
        ? Decision.Emit(new Placed(c.Order, c.CardWorks, c.AddressWorks, c.Deadline))
        : Decision.Reject("placed-before");

    public static Decision Handle(Advance c, Order order) => Decision.Emit(new Advanced(c.Order, c.Step));

    public static Decision Handle(Decline c, Order order) => Decision.Emit(new Advanced(c.Order, "declined"))
        .Schedule(new Advance(c.Order, "cancelled"), Calendar.StartOf(c.Deadline), "deadline");

    public static Decision Handle(Post c, Payment? payment) => Decision.Emit(new Posted(c.Step));
}

/// <summary>Leads the saga. It sends a command before it calls the payment service, so each retry sends that command again.</summary>
[Reaction("billing")]
internal class Billing(Outside outside) : IReaction
{
    public const string Name = "reaction:billing";

    public bool Concerns(ProjectedEvent projected) => projected.Body is Placed or Advanced { Step: "cancelled" };

    public async ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken)
    {
        outside.Called(Name, context.Recorded);
        if (context.Event is not Placed placed)
        {
            await context.SendAsync(new Post(((Advanced)context.Event).Order, "released"), cancellationToken: cancellationToken);
            return;
        }
        await context.SendAsync(new Post(placed.Order, "reserved"), outside.ReservingStep(), cancellationToken: cancellationToken);
        outside.Charge(new Scope(context.Recorded.Metadata.Tenant).Stored(placed.Order), context.Id);
        object answer = placed.CardWorks ? new Advance(placed.Order, "paid") : new Decline(placed.Order, placed.Deadline);
        await context.SendAsync(answer, cancellationToken: cancellationToken);
    }
}

[Reaction("billing", InOrder = true)]
internal sealed class OrderedBilling(Outside outside) : Billing(outside);

/// <summary>Mails a receipt for each order, from release 2 on. An address that keeps failing becomes a dead letter.</summary>
[Reaction("receipts")]
internal sealed class Receipts(Outside outside) : IReaction
{
    public const string Name = "reaction:receipts";

    public RetryPolicy Retry { get; } = new() { MaxAttempts = 2, FirstDelay = TimeSpan.FromMilliseconds(5), Then = GiveUp.DeadLetter };

    public int Concurrency => 4;

    public bool Concerns(ProjectedEvent projected) => projected.Body is Placed;

    public ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken)
    {
        outside.Called(Name, context.Recorded);
        outside.Mail(new Scope(context.Recorded.Metadata.Tenant), (Placed)context.Event);
        return ValueTask.CompletedTask;
    }
}

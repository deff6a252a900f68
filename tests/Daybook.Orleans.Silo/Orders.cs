using Daybook.Projections;
using Daybook.Reactions;

namespace Daybook.Orleans.Silo;

// Orders get a reminder from a timer and an invoice from a reaction. Neither handler looks at its state, so a repeated command shows.
[EventType("order.placed")] public sealed record OrderPlaced;

[EventType("order.reminded")] public sealed record OrderReminded;

[EventType("invoice.issued")] public sealed record InvoiceIssued;

[Aggregate("order")]
public sealed record PlacedOrder(int Reminders)
{
    public static PlacedOrder Create(OrderPlaced e) => new(0);

    public PlacedOrder Apply(OrderReminded e) => new(Reminders + 1);
}

[Aggregate("invoice")]
public sealed record Invoice(int Issued)
{
    public static Invoice Create(InvoiceIssued e) => new(1);

    public Invoice Apply(InvoiceIssued e) => new(Issued + 1);
}

public sealed record PlaceOrder(string Order, TimeSpan RemindAfter);

public sealed record Remind(string Order);

public sealed record IssueInvoice(string Invoice);

public static class OrderHandlers
{
    public static Decision Handle(PlaceOrder c, PlacedOrder? order, CommandContext context) =>
        Decision.Emit(new OrderPlaced()).Schedule(new Remind(c.Order), context.Time + c.RemindAfter, "reminder");

    public static Decision Handle(Remind c, PlacedOrder order) => Decision.Emit(new OrderReminded());

    public static Decision Handle(IssueInvoice c, Invoice? invoice) => Decision.Emit(new InvoiceIssued());
}

[Reaction("invoicing")]
public sealed class Invoicing : IReaction
{
    public bool Concerns(ProjectedEvent projected) => projected.Body is OrderPlaced;

    /// <summary>A handler times out if its silo is frozen.</summary>
    public bool IsTransient(Exception error) => error is DaybookException or TimeoutException or OperationCanceledException;

    public async ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken) =>
        await context.SendAsync(new IssueInvoice(context.Recorded.Stream.Value["order/".Length..]), cancellationToken: cancellationToken);
}

/// <summary>How many events the stream of an order or invoice has.</summary>
public sealed record EventCount(int Events);

[Projection("event_counts")]
public sealed class EventCounts : IDocumentProjection<EventCount>
{
    public IEnumerable<string> KeysOf(ProjectedEvent projected) =>
        projected.Body is OrderPlaced or OrderReminded or InvoiceIssued ? [projected.Recorded.Stream.Value] : [];

    public EventCount? Apply(string key, EventCount? document, ProjectedEvent projected) => new((document?.Events ?? 0) + 1);
}

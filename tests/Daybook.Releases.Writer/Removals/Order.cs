namespace Daybook.Releases.Removals;

[EventType("ordered.v1")]
public sealed record Ordered([PersonalData] string? Buyer, string Note, decimal Total);

public sealed record Order(string? Buyer, string Note, decimal Total)
{
    public static Order Create(Ordered e) => new(e.Buyer, e.Note, e.Total);
}

public sealed record Place(string Order, [PersonalData] string? Buyer, string Note, decimal Total);

public static class OrderHandlers
{
    public static Decision Handle(Place command, Order? order) => order is null
        ? Decision.Emit(new Ordered(command.Buyer, command.Note, command.Total))
        : Decision.Reject("already-placed", $"{order.Buyer} has placed it.");
}

using Orleans.EventSourcing;

namespace Daybook.Releases.Grains;

[GenerateSerializer]
public abstract record CartEvent;

/// <summary>Written by the silo's serializer.</summary>
[GenerateSerializer]
[Alias("cart.added")]
public sealed record ItemAdded([property: Id(0)] int Price) : CartEvent;

/// <summary>Written by the book's serializer.</summary>
[GenerateSerializer]
[EventType("cart.discounted.v1", ChangesState = false)]
public sealed record Discounted([property: Id(0)] int Amount) : CartEvent;

[GenerateSerializer]
public sealed class Cart
{
    [Id(0)]
    public int Total { get; set; }

    public void Apply(ItemAdded e) => Total += e.Price;

    public void Apply(Discounted e) => Total -= e.Amount;
}

public interface ICartGrain : IGrainWithStringKey
{
    Task RaiseAsync(CartEvent[] events);

    Task ClearAsync();

    Task<string> DescribeAsync();

    /// <summary>How many events this activation has applied.</summary>
    Task<int> AppliedAsync();
}

[GrainType("cart")]
public sealed class CartGrain : JournaledGrain<Cart, CartEvent>, ICartGrain
{
    private int _applied;

    public Task RaiseAsync(CartEvent[] events)
    {
        RaiseEvents(events);
        return ConfirmEvents();
    }

    public Task ClearAsync() => ClearLogAsync();

    public async Task<string> DescribeAsync() =>
        $"{State.Total} at version {Version} after {string.Join(", ", await RetrieveConfirmedEvents(0, Version))}";

    public Task<int> AppliedAsync() => Task.FromResult(_applied);

    protected override void TransitionState(Cart state, CartEvent @event)
    {
        _applied++;
        base.TransitionState(state, @event);
    }
}

using JasperFx.Events;

namespace Daybook.Peers.Everyday;

[EventType("order.placed.v1")]
public sealed record OrderPlaced(int Number, string Customer, string Region, string Title, string[] Labels);

[EventType("order.item-added.v1")]
public sealed record ItemAdded(string Product, long Cents);

[EventType("order.shipped.v1")]
public sealed record OrderShipped(string Carrier);

/// <summary>An event of the few streams that have a long history.</summary>
[EventType("diary.noted.v1")]
public sealed record Noted(string Text);

/// <summary>The document of an order, in both systems.</summary>
public sealed record OrderView(
    string Id, int Number, string Customer, string Region, string Title, string[] Labels, long Cents, bool IsShipped)
{
    public static OrderView Create(IEvent<OrderPlaced> e) => Of(e.StreamKey!, e.Data);

    public OrderView Apply(ItemAdded e) => this with { Cents = Cents + e.Cents };

    public OrderView Apply(OrderShipped e) => this with { IsShipped = true };

    internal static OrderView Of(string stream, OrderPlaced e) => new(stream, e.Number, e.Customer, e.Region, e.Title, e.Labels, 0, false);
}

/// <summary>One group of the <c>GroupBy</c> row.</summary>
public sealed class RegionTotal
{
    public required string Region { get; init; }

    public int Count { get; init; }

    public long Cents { get; init; }
}

/// <summary>The orders of a run, which follow from their numbers. Each customer, word and label has about 50 of them.</summary>
/// <param name="Count">The number of orders.</param>
internal sealed record Orders(int Count)
{
    /// <summary>After this many orders, a diary gets a note.</summary>
    public const int NoteEvery = 5;

    private const int NotesPerDiary = 200;

    private int Values => Math.Max(1, Count / 50);

    public static string Region(int number) => $"region{number % 20:00}";

    public static string Stream(int number) => $"order/{number}";

    public string Customer(int number) => $"customer{number % Values}";

    /// <summary>All words have one length, so none starts another.</summary>
    public string Word(int number) => $"word{number % Values:000000}x";

    public string Label(int number) => $"label{number % Values}";

    public string Diary(int number) => $"{number % Math.Max(1, Count / NoteEvery / NotesPerDiary)}";

    public Noted Note(int number) => new($"Called about the delivery of diary {Diary(number)}");

    public object[] Events(int number) =>
    [
        new OrderPlaced(
            number, Customer(number), Region(number / 7), $"Garden chairs and {Word(number / 3)}", ["web", Label(number / 2)]),
        .. Enumerable.Range(1, 3).Select(item => new ItemAdded($"product{item}", item * (number % 1000))),
        new OrderShipped("post"),
    ];
}

/// <summary>One system with the orders. Each read gets a number that chooses its key, and gives the same result in both.</summary>
internal interface IOrderStore : IAsyncDisposable
{
    /// <summary>The reads, by the names of their rows.</summary>
    IReadOnlyDictionary<string, Func<int, Task<object?>>> Reads { get; }

    /// <summary>Stores all orders and notes, and returns when they can be queried.</summary>
    Task ImportAsync();

    Task RebuildAsync();
}

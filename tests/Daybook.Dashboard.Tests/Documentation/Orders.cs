using Daybook.Projections;
using Daybook.Reactions;

namespace Daybook.Dashboard.Tests.Documentation;

/// <summary>The application that the documentation's command lines are about.</summary>
public static class Orders
{
    /// <summary>The command whose outcome they look for.</summary>
    private static readonly CommandId s_known = new(Guid.Parse("0b9f3a52-7c1e-4f0a-9d55-3f6d1b1f7a10"));

    public static Decision Handle(PayOrder command, Order? order) => Decision.Emit(new OrderPaid(command.Amount));

    public static Decision Handle(QuestionOrder command, Order order) => Decision.Emit(new OrderQuestioned());

    internal static DaybookBuilder Register(DaybookBuilder book) => book.AddHandlers(typeof(Orders));

    internal static async Task FillAsync(IDaybook book)
    {
        await book.SendAsync(new PayOrder("42", 1), s_known, new CommandOptions { CorrelationId = "7f3a" });
        await book.SendAsync(new PayOrder("42", 2), CommandId.From("http", "pay-42"));
        await book.SendAsync(new PayOrder("42", 3), CommandId.From("orders", "m-981"));
        for (var amount = 4; amount <= 7; amount++)
            await book.SendAsync(new PayOrder("42", amount), new CommandId(Guid.NewGuid()));
        await book.SendAsync(new QuestionOrder("43"), CommandId.From("http/amy", "ask-43"), new() { CorrelationId = "7f3a", User = "amy" });
        await PayAllAsync(book);
    }

    /// <summary>Records something in every partition.</summary>
    internal static Task PayAllAsync(IDaybook book) => Task.WhenAll(Enumerable.Range(0, 50).Select(order =>
        book.SendAsync(new PayOrder($"north/{order}", 1), new CommandId(Guid.NewGuid())).AsTask()));
}

public sealed record PayOrder(string Order, int Amount);

public sealed record QuestionOrder(string Order);

[EventType("order.paid")]
public sealed record OrderPaid(int Amount);

[EventType("order.questioned")]
public sealed record OrderQuestioned;

[Aggregate("order")]
public sealed record Order(int Paid)
{
    public static Order Create(OrderPaid e) => new(e.Amount);

    public Order Apply(OrderPaid e) => new(Paid + e.Amount);

    public Order Apply(OrderQuestioned e) => this;
}

public sealed record Balance(int Paid);

/// <summary>Is parked at a questioned order while its service is away. The event changes no balance, so it can be skipped.</summary>
[Projection("balances")]
public sealed class Balances(QuestionService questions) : IDocumentProjection<Balance>
{
    public IEnumerable<string> KeysOf(ProjectedEvent projected) => [projected.Recorded.Stream.Value];

    public Balance? Apply(string key, Balance? document, ProjectedEvent projected) => projected.Body switch
    {
        OrderPaid paid => new Balance((document?.Paid ?? 0) + paid.Amount),
        _ when questions.IsAway => throw new InvalidOperationException("Nobody answers questions."),
        _ => document,
    };
}

public sealed class QuestionService
{
    public bool IsAway { get; set; }
}

[Reaction("thanks")]
public sealed class Thanks : IReaction
{
    public bool Concerns(ProjectedEvent projected) => projected.Body is OrderPaid;

    public ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken) => default;
}

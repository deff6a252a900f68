// Sets, replaces and cancels a timer in every way that a handler with two aggregates under one key can write it.
// It lists the cases that give the intended result. Use only the API of 0.4.0, and do not change an existing case.
using Daybook;

var clock = new Clock();
await using var book = await new DaybookBuilder().UseMemory().Configure(options => options.Partitions = 1)
    .AddHandlers(typeof(Handlers)).AddTimers().OpenAsync(time: clock);
Dictionary<string, string> intended = [];
foreach (var isOrderFirst in new[] { true, false })
{
    foreach (var first in Enum.GetValues<Way>())
    {
        await TryAsync(isOrderFirst, "a", new Step(first, "a"));
        foreach (var second in Enum.GetValues<Way>())
        {
            var areSeparate = first != second && first <= Way.PaymentOnly && second <= Way.PaymentOnly;
            await TryAsync(isOrderFirst, areSeparate ? "a" : "", new(first, "a"), new(second, null));
            await TryAsync(isOrderFirst, areSeparate ? "ab" : "b", new(first, "a"), new(second, "b"));
        }
    }
    await TryAsync(isOrderFirst, "a", new(Way.OrderOnly, "a"), new(Way.PaymentOnly, "b"), new(Way.AfterPayment, null));
    await TryAsync(isOrderFirst, "bc", new(Way.OrderOnly, "a"), new(Way.PaymentOnly, "b"), new(Way.AfterOrder, "c"));
    await TryAsync(isOrderFirst, "az", new(Way.AfterOrder, "a"), new(Way.AfterPayment, Handlers.OtherCommand));
}

// Two later timers fire one after the other, so all earlier ones have had their turn.
foreach (var probe in new[] { "first probe", "second probe" })
{
    clock.Hours += 2;
    await SendAsync(new OnOrder(probe, "a"));
    clock.Hours += 2;
    while (await RungAsync(probe) == "")
        await Task.Delay(10);
}
foreach (var (key, rings) in intended)
{
    if (await RungAsync(key) == rings)
        File.AppendAllLines("example-results.txt", [key]);
}

async Task TryAsync(bool isOrderFirst, string rings, params Step[] steps)
{
    var key = $"{(isOrderFirst ? "order" : "payment")} first: " +
        string.Join(", ", steps.Select(step => $"{step.Way} {(step.Ring is null ? "cancels" : $"sets {step.Ring}")}"));
    try
    {
        await SendAsync(new Open(key));
        foreach (var step in steps)
        {
            await SendAsync(step.Way switch
            {
                Way.OrderOnly => new OnOrder(key, step.Ring),
                Way.PaymentOnly => new OnPayment(key, step.Ring),
                _ => isOrderFirst ? new OrderFirst(key, step) : new PaymentFirst(key, step),
            });
        }
        intended.Add(key, rings);
    }
    catch (DaybookException e) when (e.Code == ErrorCode.HandlerFailed)
    {
        // This release refuses the case.
    }
}

async Task SendAsync(object command) => _ = (Outcome.Accepted)await book.SendAsync(command, new CommandId(Guid.NewGuid()));

async Task<string> RungAsync(string key) => string.Concat(((await book.ReadAsync<Bell>(key)).State?.Rings ?? "").Order());

public enum Way { OrderOnly, PaymentOnly, AfterOrder, AfterPayment, ByKey }

public sealed record Step(Way Way, string? Ring);

[EventType("ordered")] public sealed record Ordered;
[EventType("paid")] public sealed record Paid;
[EventType("rung")] public sealed record Rung(string Ring);

public sealed record Order
{
    public static Order Create(Ordered e) => new();
    public Order Apply(Ordered e) => this;
}

public sealed record Payment
{
    public static Payment Create(Paid e) => new();
    public Payment Apply(Paid e) => this;
}

public sealed record Bell(string Rings)
{
    public static Bell Create(Rung e) => new(e.Ring);
    public Bell Apply(Rung e) => new(Rings + e.Ring);
}

public sealed record Open(string Order);
public sealed record OnOrder(string Order, string? Ring);
public sealed record OnPayment(string Payment, string? Ring);
public sealed record OrderFirst(string Order, Step Step);
public sealed record PaymentFirst(string Order, Step Step);
public sealed record Sound(string Bell, string Ring);
public sealed record Buzz(string Bell);

public static class Handlers
{
    public const string OtherCommand = "z";

    public static Decision Handle(Open c, Order? order, [KeyedBy("Order")] Payment? payment) =>
        Decision.On(c.Order).Emit(new Ordered()).On(c.Order).Emit(new Paid());

    public static Decision Handle(OnOrder c, Order? order, CommandContext context) =>
        Decision.Emit(new Ordered()).And(Timer(c.Order, c.Ring, context));

    public static Decision Handle(OnPayment c, Payment payment, CommandContext context) =>
        Decision.Emit(new Paid()).And(Timer(c.Payment, c.Ring, context));

    public static Decision Handle(OrderFirst c, Order order, [KeyedBy("Order")] Payment payment, CommandContext context) =>
        OnBoth(c.Order, c.Step, context);

    public static Decision Handle(PaymentFirst c, [KeyedBy("Order")] Payment payment, Order order, CommandContext context) =>
        OnBoth(c.Order, c.Step, context);

    public static Decision Handle(Sound c, Bell? bell) => Decision.Emit(new Rung(c.Ring));

    public static Decision Handle(Buzz c, Bell? bell) => Decision.Emit(new Rung(OtherCommand));

    private static Decision OnBoth(string key, Step step, CommandContext context) => step.Way == Way.ByKey
        ? Decision.On(key).Emit(Timer(key, step.Ring, context))
        : Decision.On(key).Emit(step.Way == Way.AfterOrder ? new Ordered() : new Paid()).And(Timer(key, step.Ring, context));

    private static object Timer(string key, string? ring, CommandContext context) => ring is null
        ? new CancelledCommand("expiry")
        : new ScheduledCommand(ring == OtherCommand ? new Buzz(key) : new Sound(key, ring), context.Time.AddHours(1), "expiry");
}

public sealed class Clock : TimeProvider
{
    public volatile int Hours;

    public override DateTimeOffset GetUtcNow() => base.GetUtcNow().AddHours(Hours);
}

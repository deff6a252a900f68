using Daybook.Core.Tests.Engine;

namespace Daybook.Core.Tests.Remote;

/// <summary>A client without stores reads an event that a newer release has written.</summary>
public sealed class NewerEventTests
{
    [Fact]
    public async Task Client_of_an_older_release_fails_only_the_event_that_it_would_misread()
    {
        await using var rollout = new Rollout();
        await rollout.StartAsync(typeof(Billing<Billed>));
        var next = await rollout.StartAsync(typeof(Billing<Discounted>));
        await rollout.HandOverAsync(next);
        await next.Send(new Bill<Discounted>("a", new(100)));
        var client = await rollout.ConnectAsync(typeof(Billing<Billed>));
        Assert.Equal([new Billed(100)], await ReadAsync(client));

        await next.Send(new Bill<Discounted>("a", new(100, Discount: 30)));

        var error = await Assert.ThrowsAsync<DaybookException>(async () => await ReadAsync(client));
        Assert.Equal(ErrorCode.UnknownType, error.Code);
        Assert.Contains("It has 'discount', which this release lacks", error.Message, StringComparison.Ordinal);
    }

    private static ValueTask<List<object>> ReadAsync(BookClient client) =>
        client.Streams.ReadAllAsync().Select(read => read.Deserialize()).ToListAsync();

    [EventType("newer.billed")]
    internal sealed record Billed(int Amount);

    [EventType("newer.billed")]
    internal sealed record Discounted(int Amount, int Discount = 0);

    internal sealed record Bill<TEvent>(string Invoice, TEvent Event);

    [Aggregate("invoice")]
    internal sealed record Invoice<TEvent>
    {
        public static Invoice<TEvent> Create(TEvent e) => new();

        public Invoice<TEvent> Apply(TEvent e) => this;
    }

    internal static class Billing<TEvent>
        where TEvent : notnull
    {
        public static Decision Handle(Bill<TEvent> c, Invoice<TEvent>? invoice) => Decision.Emit(c.Event);
    }
}

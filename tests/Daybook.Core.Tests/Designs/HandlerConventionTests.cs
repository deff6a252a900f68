using System.Text.Json.Serialization;
using Daybook.Core.Tests.Engine;
using Daybook.Core.Tests.States;
using JasperFx.Imitated;
using static Daybook.Core.Tests.Designs.Carts;

namespace Daybook.Core.Tests.Designs;

/// <summary>Wolverine's conventions for handlers.</summary>
public sealed class HandlerConventionTests
{
    [Theory]
    [InlineData(typeof(WithDecision), "too-many")]
    [InlineData(typeof(WithMessages), "invalid")]
    public async Task Validation_rejects_before_the_handler(Type handlers, string reason)
    {
        await using var book = await OpenAsync(handlers);

        Assert.IsType<Outcome.Accepted>(await book.Send(new Put(1, 6)));
        var rejected = Assert.IsType<Outcome.Rejected>(await book.Send(new Put(1, 6)));

        Assert.Equal((reason, "12"), (rejected.Reason, rejected.Detail));
        Assert.Equal(6, (await book.ReadAsync<Cart>(1)).State!.Sum);
    }

    [Theory, InlineData(typeof(Versioned)), InlineData(typeof(VersionedDecision))]
    public async Task Command_with_a_stale_version_is_rejected(Type handlers)
    {
        await using var book = await OpenAsync(handlers);

        Assert.IsType<Outcome.Accepted>(await book.Send(new Edit(1, Version: 1)));

        Assert.Equal("version-mismatch", Assert.IsType<Outcome.Rejected>(await book.Send(new Edit(1, Version: 1))).Reason);
        Assert.IsType<Outcome.Accepted>(await book.Send(new Edit(1, Version: 2)));
    }

    [Fact]
    public async Task Queue_that_the_fold_has_filled_does_not_emit_its_events_again()
    {
        await using var book = await new DaybookBuilder().UseMemory().AddHandlers(typeof(Queuing)).OpenAsync();

        await book.Send(new Start(1));
        for (var i = 0; i < 3; i++)
            await book.Send(new Put(1, 5));

        var read = await book.ReadAsync<QueuingCart>(1);
        Assert.Equal((4, 15), (read.Version.Value, read.State!.Sum));
    }

    [Theory]
    [InlineData(typeof(Loading), "Wolverine would call Loading.LoadAsync")]
    [InlineData(typeof(WithInstance), "Wolverine would call WithInstance.Validate")]
    [InlineData(typeof(WithoutNull), "Make it nullable too")]
    [InlineData(typeof(Routed), "[WriteAggregate] has no effect")]
    [InlineData(typeof(Ambiguous), "could be 'Cart' or 'CartId'")]
    [InlineData(typeof(WithService), "IPrepare")]
    [InlineData(typeof(StoringItsQueue), "mark it with [JsonIgnore]")]
    public Task Handler_is_refused_with_its_remedy(Type handlers, string remedy) => Refused.WithAsync(handlers, remedy);

    [Fact]
    public void Behavior_must_say_whether_it_authorizes() => Assert.Contains("[Authorizes(false)]",
        Assert.Throws<DaybookException>(() => new DaybookBuilder().AddBehavior<Unmarked>().BuildModel()).Message, StringComparison.Ordinal);

    private static async Task<Book> OpenAsync(Type handlers)
    {
        var book = await new DaybookBuilder().UseMemory().AddHandlers(typeof(Starting)).AddHandlers(handlers).OpenAsync();
        await book.Send(new Start(1));
        return book;
    }

    private sealed record Put(int CartId, int Count);

    private sealed record Edit(int CartId, long Version);

    private sealed record Rename(int CartId, string Cart);

    private sealed class Cart
    {
        public int Version { get; set; }

        public int Sum { get; set; }

        public void Apply(Started e) => Sum = 0;

        public void Apply(Added e) => Sum += e.Count;
    }

    private sealed class QueuingCart
    {
        [JsonIgnore]
        public List<object> Pending { get; } = [];

        public int Sum { get; set; }

        public void Apply(Started e) => Pending.Add(e);

        public void Apply(Added e)
        {
            Sum += e.Count;
            Pending.Add(e);
        }
    }

    private sealed class StoringCart
    {
        public Stack<object> Pending { get; } = [];

        public void Apply(Started e) => Pending.Push(e);
    }

    private static class Starting
    {
        public static Started Handle(Start c, Cart? cart) => new("ann");
    }

    private static class WithDecision
    {
        public static Decision Validate(Put c, Cart cart) =>
            cart.Sum + c.Count > 10 ? Decision.Reject("too-many", $"{cart.Sum + c.Count}") : Decision.Nothing;

        public static Added Handle(Put c, Cart cart) => new(c.Count);
    }

    private static class WithMessages
    {
        public static IEnumerable<string> Before(Cart cart, Put c) => cart.Sum + c.Count > 10 ? [$"{cart.Sum + c.Count}"] : [];

        public static Added Handle(Put c, [WriteAggregate] Cart cart) => new(c.Count);
    }

    private static class Versioned
    {
        public static Added Handle(Edit c, Cart cart) => new(1);
    }

    private static class VersionedDecision
    {
        public static Decision Handle(Edit c, Cart cart) => Decision.Emit(new Added(1));
    }

    private sealed class WithInstance(int limit)
    {
        public static Added Handle(Put c, Cart cart) => new(c.Count);

        public string[] Validate(Cart cart) => cart.Sum > limit ? ["full"] : [];
    }

    private static class WithoutNull
    {
        public static string[] Validate(Cart cart) => cart.Sum > 10 ? ["full"] : [];

        public static Added Handle(Put c, Cart? cart) => new(c.Count);
    }

    private static class Queuing
    {
        public static Started Handle(Start c, QueuingCart? cart) => new("ann");

        public static List<object> Handle(Put c, QueuingCart cart)
        {
            cart.Apply(new Added(c.Count));
            return cart.Pending;
        }
    }

    private static class Loading
    {
        public static Task<int> LoadAsync(Put c) => Task.FromResult(c.Count);

        public static Added Handle(Put c, Cart cart) => new(c.Count);
    }

    private static class Routed
    {
        public static Added Handle(Put c, [WriteAggregate("Count")] Cart cart) => new(c.Count);
    }

    private static class Ambiguous
    {
        public static Added Handle(Rename c, Cart cart) => new(0);
    }

    private static class WithService
    {
        public static Added Handle(Put c, Cart cart, TimeProvider clock) => new(c.Count);
    }

    private static class StoringItsQueue
    {
        public static Started Handle(Start c, StoringCart? cart) => new("ann");
    }

    private sealed class Unmarked : ICommandBehavior
    {
        public ValueTask<Outcome> HandleAsync(
            object command, CommandId id, CommandOptions options, NextBehavior next, CancellationToken cancellationToken) =>
            throw new NotSupportedException();
    }
}

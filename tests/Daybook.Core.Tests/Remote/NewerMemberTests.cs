using System.Text.RegularExpressions;
using Daybook.Core.Tests.Engine;
using Daybook.Servers;

namespace Daybook.Core.Tests.Remote;

/// <summary>A command reaches a process whose release lacks one of its members.</summary>
public sealed partial class NewerMemberTests : IAsyncLifetime
{
    private static readonly Second.Place s_plain = new("o", [new(100)]);
    private static readonly Second.Place s_discounted = s_plain with { Discount = 30 };
    private static readonly Dictionary<string, Second.Place> s_newer = new()
    {
        ["discount"] = s_discounted,
        ["pays"] = s_plain with { Pays = false },
        ["currency"] = s_plain with { Currency = null },
        ["lines[].count"] = s_plain with { Lines = [new(1), new(2) { Count = 0 }] },
    };

    private readonly Rollout _rollout = new();

    public static TheoryData<string> Members => [.. s_newer.Keys];

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _rollout.DisposeAsync();

    [Theory]
    [MemberData(nameof(Members))]
    public async Task Older_owner_refuses_a_value_of_a_newer_member_and_its_successor_accepts_the_retry(string member)
    {
        await _rollout.StartAsync(typeof(First));
        var next = await _rollout.StartAsync(typeof(Second));
        var id = Books.NewId();

        await AssertRefusedAsync(member, next.SendAsync(s_newer[member], id));
        Assert.Null(await TotalAsync(next));

        await _rollout.HandOverAsync(next);
        Assert.IsType<Outcome.Accepted>(await next.SendAsync(s_newer[member], id));
    }

    [Fact]
    public async Task Older_owner_accepts_defaults_and_computed_members()
    {
        await _rollout.StartAsync(typeof(First));
        var next = await _rollout.StartAsync(typeof(Second));
        await next.Send(s_plain);
        Assert.Equal(100, await TotalAsync(next));
    }

    [Fact]
    public async Task Older_release_that_starts_last_is_still_the_older_one()
    {
        await _rollout.StartAsync(typeof(First));
        var next = await _rollout.StartAsync(typeof(Second));
        await _rollout.HandOverAsync(await _rollout.StartAsync(typeof(First)));
        await AssertRefusedAsync("discount", next.SendAsync(s_discounted, Books.NewId()));
    }

    [Fact]
    public async Task Removed_member_is_dropped()
    {
        await _rollout.StartAsync(typeof(Second));
        var old = await _rollout.StartAsync(typeof(Second));
        await _rollout.HandOverAsync(await _rollout.StartAsync(typeof(First)));
        await old.Send(s_discounted);
        Assert.Equal(100, await TotalAsync(old));
    }

    [Fact]
    public async Task Removal_that_looks_like_a_rollback_can_be_accepted()
    {
        await _rollout.StartAsync(typeof(First));
        var old = await _rollout.StartAsync(typeof(Second));
        var call = Acceptance().Match(await AssertRefusedAsync("discount", old.SendAsync(s_discounted, Books.NewId()))).Groups;
        await _rollout.HandOverAsync(
            await _rollout.StartAsync(book => book.AddHandlers(typeof(First)).AcceptShape(call[1].Value, call[2].Value)));
        await old.Send(s_discounted);
        Assert.Equal(100, await TotalAsync(old));
    }

    [Fact]
    public async Task Value_of_a_renamed_optional_member_is_not_dropped()
    {
        await _rollout.StartAsync(typeof(Second));
        var old = await _rollout.StartAsync(typeof(Second));
        await _rollout.HandOverAsync(await _rollout.StartAsync(typeof(Renamed)));
        var error = await Assert.ThrowsAsync<DaybookException>(async () => await old.Send(s_discounted));
        Assert.Contains("[JsonPropertyName(\"discount\")]", error.Message, StringComparison.Ordinal);
        Assert.IsType<Outcome.Accepted>(await old.Send(s_plain));
    }

    [Theory]
    [MemberData(nameof(Members))]
    public async Task Client_that_is_newer_than_all_nodes_introduces_its_defaults_once(string member)
    {
        await _rollout.StartAsync(typeof(First));
        var client = await _rollout.ConnectAsync(typeof(Second));
        Assert.IsType<Outcome.Accepted>(await client.SendAsync(s_plain, Books.NewId(), null, default));

        var before = _rollout.Requests;
        await AssertRefusedAsync(member, client.SendAsync(s_newer[member], Books.NewId(), null, default));
        Assert.Equal(before + 1, _rollout.Requests);
    }

    [Fact]
    public async Task Json_from_the_application_may_have_unknown_members_but_no_newer_ones()
    {
        var old = await _rollout.StartAsync(typeof(First));
        await _rollout.StartAsync(typeof(Second));
        var newer = """{"order":"o","lines":[],"Discount":3}"""u8.ToArray();
        await AssertRefusedAsync("Discount", old.SendAsync("Place", newer, Books.NewId()));
        await old.SendAsync("Place", """{"order":"o","lines":[],"comment":3}"""u8.ToArray(), Books.NewId());
        Assert.Equal(0, await TotalAsync(old));
    }

    [Fact]
    public async Task Queries_and_enums_are_guarded_too()
    {
        await _rollout.StartAsync(typeof(First));
        var next = await _rollout.StartAsync(typeof(Second));
        await next.Send(new Second.Ship("o", Second.Speed.Normal));
        await AssertRefusedAsync("speed = Express", next.SendAsync(new Second.Ship("o", Second.Speed.Express), Books.NewId()));

        Assert.Equal(new Order(5), await next.QueryAsync<Order>(new Second.Quote("o")));
        await AssertRefusedAsync("factor", next.QueryAsync<Order>(new Second.Quote("o", 2)));
    }

    [Fact]
    public async Task Inserted_enum_member_does_not_run_as_the_one_that_had_its_number()
    {
        await _rollout.StartAsync(typeof(First));
        var next = await _rollout.StartAsync(typeof(Renamed));
        await AssertRefusedAsync("speed = Slow", next.SendAsync(new Renamed.Ship("o", Renamed.Speed.Slow), Books.NewId()));
    }

    [Fact]
    public async Task Value_of_a_member_that_the_owner_still_computes_is_not_dropped()
    {
        await _rollout.StartAsync(typeof(First));
        var next = await _rollout.StartAsync(typeof(Settable));
        await AssertRefusedAsync("fee", next.SendAsync(new Settable.Charge("o", 2), Books.NewId()));
    }

    [Fact]
    public async Task Null_is_dropped_only_if_it_is_the_members_default()
    {
        await _rollout.StartAsync(typeof(First));
        var next = await _rollout.StartAsync(typeof(Annotated));

        await next.Send(new Annotated.Charge("o"));
        await AssertRefusedAsync("until", next.SendAsync(new Annotated.Ship("o", First.Speed.Normal) { Until = null }, Books.NewId()));
    }

    [Fact]
    public async Task False_is_not_dropped_if_a_structs_constructor_declares_true()
    {
        await _rollout.StartAsync(typeof(OldTerms));
        var next = await _rollout.StartAsync(typeof(NewTerms));

        await AssertRefusedAsync("terms.pays", next.SendAsync(new NewTerms.Charge("o", new(1, Pays: false)), Books.NewId()));
    }

    [Fact]
    public async Task Prepared_value_is_guarded_too()
    {
        await _rollout.StartAsync(book => book.AddHandlers(typeof(Net)).AddPreparation<Net.Prices>());
        var next = await _rollout.StartAsync(book => book.AddHandlers(typeof(Gross)).AddPreparation<Gross.Prices>());
        await AssertRefusedAsync("tax", next.SendAsync(new Buy("taxed"), Books.NewId()));
        Assert.IsType<Outcome.Accepted>(await next.Send(new Buy("o")));
    }

    [Fact]
    public async Task Timer_waits_during_a_rollback_and_then_fires_with_its_value()
    {
        await _rollout.StartAsync(book => book.AddHandlers(typeof(First)).AddTimers());
        var next = await _rollout.StartAsync(book => book.AddHandlers(typeof(Second)).AddTimers().AddBehavior<HoldsPlacing>());
        await _rollout.HandOverAsync(next);
        await next.Send(new Second.Plan("plan"));

        var old = await _rollout.StartAsync(book => book.AddHandlers(typeof(First)).AddTimers());
        await _rollout.HandOverAsync(old);
        await Wait.UntilAsync(() => _rollout.Log.Lines.Any(line => line.Contains("'discount'", StringComparison.Ordinal)), "it is logged");
        Assert.Null(await TotalAsync(old));

        var again = await _rollout.StartAsync(book => book.AddHandlers(typeof(Second)).AddTimers());
        await _rollout.HandOverAsync(again);
        await Wait.UntilAsync(async () => await TotalAsync(again) is not null, "the timer has fired");
        Assert.Equal(70, await TotalAsync(again));
    }

    private static async Task<int?> TotalAsync(Book book) => (await book.ReadAsync<Order>("o")).State?.Total;

    [GeneratedRegex("AcceptShape\\(\"(.+)\", \"(\\w+)\"\\)")]
    private static partial Regex Acceptance();

    private async Task<string> AssertRefusedAsync<T>(string member, ValueTask<T> request)
    {
        var error = await Assert.ThrowsAsync<DaybookException>(request.AsTask);
        Assert.True(error.IsTransient, error.Message);
        Assert.Contains($"'{member}'", error.Message, StringComparison.Ordinal);
        Assert.Contains(_rollout.ListensAt, error.Message, StringComparison.Ordinal);
        return error.Message;
    }

    [EventType("rollout.placed.v1")]
    private sealed record Placed(int Total);

    private sealed record Order(int Total)
    {
        public static Order Create(Placed e) => new(e.Total);

        public Order Apply(Placed e) => new(Total + e.Total);
    }

    private sealed record Buy(string Order);

    [Authorizes(false)]
    private sealed class HoldsPlacing : ICommandBehavior
    {
        public ValueTask<Outcome> HandleAsync(
            object command, CommandId id, CommandOptions options, NextBehavior next, CancellationToken cancellationToken) =>
            command is Second.Place ? throw new DaybookException(ErrorCode.Unavailable, "Not yet.") : next(options);
    }

    private static class First
    {
        public enum Speed
        {
            Normal,
        }

        public static Decision Handle(Place c, Order? order) => Decision.Emit(new Placed(c.Lines.Sum(line => line.Price)));

        public static Decision Handle(Ship c, Order? order) => Decision.Emit(new Placed(5));

        public static Decision Handle(Charge c, Order? order) => Decision.Emit(new Placed(c.Fee));

        public static Order Read(Quote q, Order order, IAggregates<Order> others) => order;

        public sealed record Line(int Price);

        public sealed record Place(string Order, Line[] Lines);

        public sealed record Charge(string Order)
        {
            public int Fee => Order.Length;
        }

        public sealed record Ship(string Order, Speed Speed);

        public sealed record Quote(string Order);
    }

    private static class Second
    {
        public enum Speed
        {
            Normal,
            Express,
        }

        public static Decision Handle(Place c, Order? order) => Decision.Emit(new Placed(c.Sum - (c.Discount ?? 0)));

        public static Decision Handle(Ship c, Order? order) => Decision.Emit(new Placed(c.Speed == Speed.Express ? 9 : 5));

        public static Decision Handle(Plan c, Order? order, CommandContext context) =>
            Decision.Emit(new Placed(0)).Schedule(s_discounted, context.Time, "place");

        public static Order Read(Quote q, Order order, IAggregates<Order> others) => new(order.Total * q.Factor);

        public sealed record Line(int Price)
        {
            public int Count { get; init; } = 1;
        }

        public sealed record Place(string Order, Line[] Lines, int? Discount = null, bool Pays = true, string? Currency = "EUR")
        {
            public int Sum => Lines.Sum(line => line.Price * line.Count);
        }

        public sealed record Plan(string Order);

        public sealed record Ship(string Order, Speed Speed);

        public sealed record Quote(string Order, int Factor = 1);
    }

    private static class Settable
    {
        public static Decision Handle(Charge c, Order? order) => Decision.Emit(new Placed(c.Fee));

        public sealed record Charge(string Order, int Fee = 0);
    }

    private static class Annotated
    {
        public static Decision Handle(Charge c, Order? order) => Decision.Emit(new Placed(1));

        public static Decision Handle(Ship c, Order? order) => Decision.Emit(new Placed(5));

        public sealed record Charge(string Order, string? Reason = null)
        {
            public string? Note { get; init; }
        }

        public sealed record Ship(string Order, First.Speed Speed)
        {
            public DateTimeOffset? Until { get; init; } = TimeProvider.System.GetUtcNow().AddDays(30);
        }
    }

    private static class OldTerms
    {
        public static Decision Handle(Charge c, Order? order) => Decision.Emit(new Placed(1));

        public sealed record Charge(string Order, Terms Terms);

        public readonly record struct Terms(int Days);
    }

    private static class NewTerms
    {
        public static Decision Handle(Charge c, Order? order) => Decision.Emit(new Placed(1));

        public sealed record Charge(string Order, Terms Terms);

        public readonly record struct Terms(int Days, bool Pays = true);
    }

    private static class Renamed
    {
        public enum Speed
        {
            Slow,
            Normal,
        }

        public static Decision Handle(Ship c, Order? order) => Decision.Emit(new Placed((int)c.Speed));

        public static Decision Handle(Place c, Order? order) => Decision.Emit(new Placed(100 - (c.Rebate ?? 0)));

        public sealed record Place(string Order, Second.Line[] Lines, int? Rebate = null);

        public sealed record Ship(string Order, Speed Speed);
    }

    private static class Net
    {
        public static Decision Handle(Buy c, Order? order, [Prepared] Price price) => Decision.Emit(new Placed(price.Amount));

        public sealed record Price(int Amount);

        public sealed class Prices : IPrepare<Buy, Price>
        {
            public ValueTask<Price> PrepareAsync(Buy command, CommandId id, CommandOptions options, CancellationToken cancellationToken) =>
                new(new Price(100));
        }
    }

    private static class Gross
    {
        public static Decision Handle(Buy c, Order? order, [Prepared] Price price) => Decision.Emit(new Placed(price.Amount + price.Tax));

        public sealed record Price(int Amount, int Tax);

        public sealed class Prices : IPrepare<Buy, Price>
        {
            public ValueTask<Price> PrepareAsync(Buy command, CommandId id, CommandOptions options, CancellationToken cancellationToken) =>
                new(new Price(100, command.Order == "taxed" ? 19 : 0));
        }
    }
}

using Daybook.Core.Log;
using Daybook.Core.Tests.Engine;
using Daybook.Core.Tests.Upgrading;

namespace Daybook.Core.Tests.Shapes;

/// <summary>A command or a tag must compute the same key from the same values in each release.</summary>
public sealed class GetterChangeTests
{
    private readonly ReleasedBook _book = new(builder => builder.Configure(o => o.Partitions = 1));

    [Theory]
    [InlineData(typeof(Trimmed.Redeem), typeof(Upper.Redeem))]
    [InlineData(typeof(Plain.Redeem), typeof(Upper.Redeem))]
    [InlineData(typeof(Trimmed.Redeem), typeof(Plain.Redeem))]
    [InlineData(typeof(Plain.Redeem), typeof(Initialized.Redeem))]
    [InlineData(typeof(Trimmed.Redeem), typeof(Upper.Use))]
    [InlineData(typeof(Joined.Redeem), typeof(Swapped.Redeem))]
    [InlineData(typeof(Unsampled.Redeem), typeof(UnsampledUpper.Redeem))]
    public async Task Command_that_computes_other_keys_is_refused_until_it_is_accepted(Type before, Type after)
    {
        await StoreAsync(Release(before));

        var refusal = await Assert.ThrowsAsync<DaybookException>(() => OpenAsync(Release(after)));

        Assert.Contains($"'{after.Name}.Coupon' computes its key differently", refusal.Message, StringComparison.Ordinal);
        await OpenAsync(Release(after).Accepting(refusal));
        await OpenAsync(Release(after));
    }

    [Theory]
    [InlineData(typeof(Trimmed.Redeem), typeof(Refactored.Redeem))]
    [InlineData(typeof(Upper.Redeem), typeof(Initialized.Redeem))]
    [InlineData(typeof(Upper.Redeem), typeof(Upper.Use))]
    [InlineData(typeof(Plain.Redeem), typeof(Forwarded.Redeem))]
    public async Task Command_that_computes_the_same_keys_is_deployed_and_rolled_back(Type before, Type after)
    {
        await StoreAsync(Release(before));
        await OpenAsync(Release(after));

        await using var book = await Release(before).OpenAsync();

        Assert.Null(book.Model.Aggregate(typeof(Coupon)).WhyKeysAreOutdated);
    }

    [Fact]
    public async Task Getter_that_depends_on_its_surroundings_is_recorded_once()
    {
        await StoreAsync(Release(typeof(Drifting.Redeem)));
        var records = await _book.Records.ListAsync(BookKeys.Shapes);
        AppContext.SetData(Drifting.Setting, "tomorrow");

        await OpenAsync(Release(typeof(Drifting.Redeem)));

        Assert.Equal(records, await _book.Records.ListAsync(BookKeys.Shapes));
    }

    [Fact]
    public async Task Getter_changes_freely_until_an_aggregate_is_stored()
    {
        await OpenAsync(Release(typeof(Trimmed.Redeem)));
        await StoreAsync(Release(typeof(Upper.Redeem)));

        await Assert.ThrowsAsync<DaybookException>(() => OpenAsync(Release(typeof(Trimmed.Redeem))));
    }

    [Fact]
    public async Task Rollback_to_other_keys_starts_and_refuses_only_the_commands_of_that_category()
    {
        await StoreAsync(Release(typeof(Trimmed.Redeem)));
        await AcceptAsync(() => Release(typeof(Upper.Redeem)));

        DaybookException error;
        await using (var book = await Release(typeof(Trimmed.Redeem)).OpenAsync())
        {
            error = await Assert.ThrowsAsync<DaybookException>(async () => await book.Send(new Trimmed.Redeem("b")));
            Assert.IsType<Outcome.Accepted>(await book.Send(new Add<string>("other", 1)));
        }

        Assert.Equal(ErrorCode.Unavailable, error.Code);
        await using var accepting = await Release(typeof(Trimmed.Redeem)).Accepting(error).OpenAsync();
        Assert.IsType<Outcome.Accepted>(await accepting.Send(new Trimmed.Redeem("b")));
    }

    [Fact]
    public async Task Rollback_to_another_form_of_key_refuses_its_commands()
    {
        DaybookBuilder Selling<TKey>() => _book.Builder().AddHandlers(typeof(Seats.Selling<TKey>));
        await using (var first = await Selling<Seats.Place>().OpenAsync())
            await first.Send(new Seats.Sell<Seats.Place>(new(1, 2)));
        await AcceptAsync(Selling<Seats.Swapped>);

        await using var book = await Selling<Seats.Place>().OpenAsync();

        var error = await Assert.ThrowsAsync<DaybookException>(async () => await book.Send(new Seats.Sell<Seats.Place>(new(3, 7))));
        Assert.Contains("refuses the commands of that category", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Tag_that_computes_other_keys_is_refused_and_so_are_its_events_after_a_rollback()
    {
        DaybookBuilder Before() => _book.Builder().AddHandlers(typeof(Trimmed.Shop)).AddAggregate<Trimmed.Usage>();
        await using (var first = await Before().OpenAsync())
            Assert.IsType<Outcome.Accepted>(await first.Send(new Trimmed.Order("o", "a")));

        var refusal = await AcceptAsync(() => _book.Builder().AddAggregate<Upper.Usage>().AddAggregate<Coupon>());

        Assert.Contains("'Ordered.Usage' computes its key differently", refusal.Message, StringComparison.Ordinal);
        await using var book = await Before().OpenAsync();
        var error = await Assert.ThrowsAsync<DaybookException>(async () => await book.Send(new Trimmed.Order("p", "a")));
        Assert.Contains("refuses the commands of that category", error.Message, StringComparison.Ordinal);
        Assert.IsType<Outcome.Accepted>(await book.Send(new Add<string>("other", 1)));
    }

    private static async Task OpenAsync(DaybookBuilder release) => await (await release.OpenAsync()).DisposeAsync();

    private static async Task<DaybookException> AcceptAsync(Func<DaybookBuilder> release)
    {
        var refusal = await Assert.ThrowsAsync<DaybookException>(() => OpenAsync(release()));
        await OpenAsync(release().Accepting(refusal));
        return refusal;
    }

    private static async Task StoreAsync(DaybookBuilder release)
    {
        await using var book = await release.OpenAsync();
        Assert.IsType<Outcome.Accepted>(await book.Send(new Print("a")));
    }

    private DaybookBuilder Release(Type command) =>
        _book.Builder().AddHandlers(typeof(Printing)).AddHandlers(typeof(Redeeming<>).MakeGenericType(command));

    [EventType("coupon.redeemed")]
    public sealed record Redeemed;

    public sealed record Coupon
    {
        public static Coupon Create(Redeemed e) => new();
    }

    public sealed record Print(string Coupon);

    private static class Printing
    {
        public static Decision Handle(Print c, Coupon? coupon) => Decision.Emit(new Redeemed());
    }

    private static class Redeeming<T>
    {
        public static Decision Handle(T c, Coupon? coupon) => Decision.Emit(new Redeemed());
    }

    internal static class Plain
    {
        public sealed record Redeem(string Coupon);
    }

    internal static class Forwarded
    {
        public sealed record Redeem(int Amount, string Code) { public string Coupon => Code; }
    }

    internal static class Trimmed
    {
        public sealed record Redeem(string Code) { public string Coupon => Code.Trim(); }

        public sealed record Order(string Coupon, string Code);

        [EventType("coupon.ordered")]
        public sealed record Ordered(string Code) { [Tag("usage")] public string Usage => Code.Trim(); }

        public sealed record Usage { public static Usage Create(Ordered e) => new(); }

        public static class Shop
        {
            public static Decision Handle(Order c, Coupon? coupon) => Decision.Emit(new Ordered(c.Code));
        }
    }

    internal static class Refactored
    {
        public sealed record Redeem(string Buyer, string Text) { public string Coupon => Text.TrimStart().TrimEnd(); }
    }

    internal static class Upper
    {
        public sealed record Redeem(string Code) { public string Coupon => Code.ToUpperInvariant(); }

        public sealed record Use(string Code) { public string Coupon => Code.ToUpperInvariant(); }

        [EventType("coupon.ordered")]
        public sealed record Ordered(string Code) { [Tag("usage")] public string Usage => Code.ToUpperInvariant(); }

        public sealed record Usage { public static Usage Create(Ordered e) => new(); }
    }

    internal static class Initialized
    {
        public sealed record Redeem(string Coupon) { public string Coupon { get; } = Coupon.ToUpperInvariant(); }
    }

    internal static class Joined
    {
        public sealed record Redeem(string Shop, string Code) { public string Coupon => $"{Shop}-{Code}"; }
    }

    internal static class Swapped
    {
        public sealed record Redeem(string Shop, string Code) { public string Coupon => $"{Code}-{Shop}"; }
    }

    internal static class Unsampled
    {
        public sealed record Redeem(Uri Link) { public string Coupon => Link.Query; }
    }

    internal static class UnsampledUpper
    {
        public sealed record Redeem(Uri Link) { public string Coupon => Link.Query.ToUpperInvariant(); }
    }

    internal static class Drifting
    {
        public const string Setting = "Daybook.Tests.CouponDay";

        public sealed record Redeem(string Code) { public string Coupon => $"{Code}-{AppContext.GetData(Setting)}"; }
    }
}

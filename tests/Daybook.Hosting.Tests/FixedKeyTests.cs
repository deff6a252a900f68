using System.Text;
using Daybook.Testing.Scenarios;

namespace Daybook.Hosting.Tests;

public sealed class FixedKeyTests
{
    [Fact]
    public async Task Fixed_aggregate_gets_its_events_whatever_the_command_holds() =>
        await Scenario.For(book => book.AddHandlers(typeof(Tips)))
            .Given("a", new PutIn(5)).And("tips", new PutIn(1))
            .When(new Tip("a", Tips: "mine"))
            .Then("a", new PutIn(-1)).And("tips", new PutIn(1))
            .ThenState<Jar>("tips", jar => jar.Amount == 2);

    [Fact]
    public async Task Each_tenant_has_its_own_and_a_missing_one_rejects_the_command()
    {
        await using var book = await OpenAsync();
        var (north, south) = (book.ForTenant("north"), book.ForTenant("south"));
        await SendAsync(book, new Put("tips", 100));
        await SendAsync(north, new Put("tips", 10));

        Assert.IsType<Outcome.Accepted>(await SendAsync(north, new Tip("a")));
        Assert.Equal("not-found", Assert.IsType<Outcome.Rejected>(await SendAsync(south, new Tip("a"))).Reason);

        Assert.Equal((new Jar(11), new Jar(100)), ((await north.ReadAsync<Jar>("tips")).State, (await book.ReadAsync<Jar>("tips")).State));
    }

    [Fact]
    public async Task Command_cannot_name_it_as_another_parameter()
    {
        await using var book = await OpenAsync();
        await SendAsync(book, new Put("tips", 100));

        var error = await Assert.ThrowsAsync<DaybookException>(() => SendAsync(book, new Tip("tips")));

        Assert.Equal(ErrorCode.InvalidArgument, error.Code);
        Assert.Equal(new Jar(100), (await book.ReadAsync<Jar>("tips")).State);
    }

    [Fact]
    public async Task Nullable_one_can_be_the_only_aggregate_of_a_command_without_properties()
    {
        await using var book = await OpenAsync();
        var id = CommandId.From("test", "count");

        await book.SendAsync(nameof(Count), Encoding.UTF8.GetBytes("{}"), id);
        await book.SendAsync(new Count(), id);
        await SendAsync(book, new Count());

        Assert.Equal(new Jar(2), (await book.ReadAsync<Jar>(7)).State);
    }

    [Theory]
    [InlineData(typeof(Empty), "invalid [FixedKey]"), InlineData(typeof(Twice), "'jar/a' with [FixedKey] twice")]
    [InlineData(typeof(AlsoKeyed), "combines [FixedKey]"), InlineData(typeof(Many), "single state")]
    [InlineData(typeof(Context), "single state")]
    public void Wrong_use_fails_the_registration(Type handlers, string reason)
    {
        var error = Assert.Throws<DaybookException>(() => new DaybookBuilder().AddHandlers(handlers).BuildModel());

        Assert.Contains(reason, error.Message, StringComparison.Ordinal);
    }

    private static ValueTask<Book> OpenAsync() =>
        new DaybookBuilder().UseMemory().AddHandlers(typeof(JarHandlers)).AddHandlers(typeof(Tips)).OpenAsync();

    private static async Task<Outcome> SendAsync(IDaybook book, object command) =>
        await book.SendAsync(command, new CommandId(Guid.NewGuid()));

    public sealed record Tip(string From, string? Tips = null);

    public sealed record Count;

    public static class Tips
    {
        public static Decision Handle(Tip c, Jar? from, [FixedKey("tips")] Jar tips) =>
            Decision.On(c.From).Emit(new PutIn(-1)).On("tips").Emit(new PutIn(1));

        public static Decision Handle(Count c, [FixedKey("7")] Jar? counter) => Decision.On(7).Emit(new PutIn(1));
    }

    private static class Empty
    {
        public static Decision Handle(Tip c, [FixedKey("")] Jar jar) => Decision.Nothing;
    }

    private static class Twice
    {
        public static Decision Handle(Tip c, [FixedKey("a")] Jar one, [FixedKey("a")] Jar other) => Decision.Nothing;
    }

    private static class AlsoKeyed
    {
        public static Decision Handle(Tip c, [FixedKey("a"), KeyedBy("From")] Jar jar) => Decision.Nothing;
    }

    private static class Many
    {
        public static Decision Handle(Tip c, [FixedKey("a")] IReadOnlyDictionary<string, Jar> jars) => Decision.Nothing;
    }

    private static class Context
    {
        public static Decision Handle(Tip c, Jar from, [FixedKey("a")] CommandContext context) => Decision.Nothing;
    }
}

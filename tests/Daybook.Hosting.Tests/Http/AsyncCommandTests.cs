using Daybook.AspNetCore;
using Microsoft.Extensions.DependencyInjection;

namespace Daybook.Hosting.Tests.Http;

[Integration]
public sealed class AsyncCommandTests
{
    private int? _price = 10;

    [Theory, InlineData(false), InlineData(true)]
    public async Task Retry_gets_the_first_outcome_after_the_price_has_changed_or_gone(bool hasBehavior)
    {
        await using var app = await StartAsync(book => _ = hasBehavior ? book.AddBehavior<NewOptions>() : book);
        var first = await BuyAsync(app, "a", 2, "key");
        Assert.Equal((201, "/jars/a"), (first.Status, first.Response.Headers.Location?.OriginalString));
        foreach (var price in new int?[] { 11, null })
        {
            _price = price;
            var again = await BuyAsync(app, "a", 2, "key");
            Assert.Equal((201, first.Text("position")), (again.Status, again.Text("position")));
        }
        Assert.Equal(404, (await BuyAsync(app, "a", 2, "other")).Status);
        Assert.Equal(20, (await app.Book.ReadAsync<Jar>("a")).State!.Amount);
    }

    [Fact]
    public async Task Key_of_another_body_or_user_is_rejected_and_the_command_is_not_served_by_name()
    {
        await using var app = await StartAsync();
        var key = Guid.NewGuid().ToString();
        Assert.Equal(201, (await BuyAsync(app, "a", 2, key)).Status);
        Assert.Equal(422, (await BuyAsync(app, "a", 3, key)).Status);
        Assert.Equal(422, (await BuyAsync(app, "a", 2, key, "bob")).Status);
        Assert.Equal(400, (await app.Client.PostAsync("/daybook/buy/a", "{")).Status);
        Assert.Equal(404, (await app.PutAsync("a", 1)).Status);
    }

    [Fact]
    public async Task Failed_lookup_returns_the_recorded_outcome_only_for_the_same_request()
    {
        await using var app = await StartAsync();
        var key = Guid.NewGuid().ToString();
        Assert.Equal(201, (await BuyAsync(app, "a", 2, key)).Status);
        _price = null;
        Assert.Equal(404, (await BuyAsync(app, "b", 2, key)).Status);
        Assert.Equal(404, (await BuyAsync(app, "a", 3, key)).Status);
        Assert.Equal(404, (await BuyAsync(app, "a", 2, key, "bob")).Status);
        Assert.Equal(201, (await BuyAsync(app, "a", 2, key)).Status);
    }

    [Fact]
    public async Task Retry_whose_lookup_fails_gets_the_result()
    {
        await using var app = await StartAsync();
        var key = Guid.NewGuid().ToString();
        await BuyAsync(app, "a", 2, "fill");
        foreach (var price in new int?[] { 10, null })
        {
            _price = price;
            var answer = await app.Client.PostAsync("/daybook/drain/a", "", key, NamedUser.As("ann"));
            Assert.Equal(20, answer.Body.GetProperty("result").GetProperty("amount").GetInt32());
        }
    }

    [Fact]
    public async Task Route_without_a_body_recognizes_a_command_that_was_recorded_by_its_content()
    {
        await using var app = await StartAsync();
        var key = Guid.NewGuid();
        await app.Book.SendAsync(new Put("a", 10), new CommandId(key));
        Assert.Equal("1", (await app.Client.PostAsync("/daybook/one/a", "", $"{key}")).Text("version"));
        Assert.Equal("2", (await app.Client.PostAsync("/daybook/one/a", "")).Text("version"));
    }

    [Fact]
    public async Task Missing_service_or_parameter_fails_when_the_route_is_mapped()
    {
        await using var app = await Gateway.StartAsync(conventions: all =>
        {
            var missing = Assert.Throws<DaybookException>(
                () => all.MapCommand<Prices, Put>("/a", (_, _, _, _) => Task.FromResult(new Put("a", 1))));
            Assert.Contains(nameof(Prices), missing.Message, StringComparison.Ordinal);
            Assert.Throws<ArgumentException>(() => all.MapCommand("/b", (_, _) => Task.FromResult(new Put("a", 1))));
        });
    }

    private static Task<Answer> BuyAsync(Gateway app, string jar, int count, string key, string user = "ann") =>
        app.Client.PostAsync($"/daybook/buy/{jar}", $$"""{"amount":{{count}}}""", key, NamedUser.As(user));

    private Task<Gateway> StartAsync(Action<DaybookBuilder>? book = null) => Gateway.StartAsync(
        conventions: all =>
        {
            all.MapCommand("/buy/{jar}", async (Contents body, CommandId _, HttpCommandContext request, Prices list, CancellationToken _) =>
                new Put(request.Route("jar"), body.Amount * await list.FindAsync()), put => $"/jars/{put.Jar}");
            all.MapCommand<IServiceProvider, Put>("/one/{jar}", async (_, request, services, _) =>
                new Put(request.Route("jar"), await services.GetRequiredService<Prices>().FindAsync()));
            all.MapCommand<Prices, Empty>("/drain/{jar}", async (_, request, list, _) =>
            {
                await list.FindAsync();
                return new Empty(request.Route("jar"));
            });
        },
        replace: services => services.AddScoped(_ => new Prices(_price)), book: book);

    [Authorizes(false)]
    public sealed class NewOptions : ICommandBehavior
    {
        public ValueTask<Outcome> HandleAsync(
            object command, CommandId id, CommandOptions options, NextBehavior next, CancellationToken cancellationToken) => next(new());
    }

    private sealed class Prices(int? price)
    {
        public async Task<int> FindAsync()
        {
            await Task.Yield();
            return price ?? throw new HttpProblemException(404, "No price", "It is no longer sold.");
        }
    }
}

using System.Net.Http.Json;
using Daybook.AspNetCore;
using Daybook.Hosting;
using Daybook.Projections;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Daybook.Dashboard.Tests.Names;

/// <summary>A setting takes effect, or the application learns that it does not.</summary>
[Integration]
public sealed class IdleSettingTests
{
    private readonly LogLines _log = new();

    private static CommandId NewId => new(Guid.NewGuid());

    [Theory, InlineData("send"), InlineData("append"), InlineData("both")]
    public async Task Own_endpoint_waits_for_projections_and_records_the_user(string route)
    {
        await using var shop = await StartAsync(app =>
        {
            var api = app.MapDaybook("/api", options => options.RecordUser = true).WaitForProjections("levels");
            api.MapPost("send", SendAsync);
            api.MapPost("append", async (IEventStore streams) => new OutcomeResult(await streams.AppendAsync(new("stock/tea"),
                ExpectedVersion.Any, new[] { new EventData("shop.ordered.v1", """{"pieces":13}"""u8.ToArray()) }, NewId)));
            api.MapPost("both", async (IDaybook book, [FromKeyedServices("other")] IDaybook other) =>
            {
                await SendAsync(other);
                return await SendAsync(book);
            });
        }, builder => builder.AddDaybook("other", book => book.UseMemory().AddHandlers(typeof(StockHandlers))));

        Assert.Contains("\"behind\":[\"levels\"]", (await PostAsync(shop, route)).Body, StringComparison.Ordinal);
        Assert.Equal("bob", (await shop.Book.Streams.ReadAsync(new("stock/tea")).SingleAsync()).Metadata.Headers!["daybook.user"]);
    }

    [Fact]
    public async Task Own_endpoint_sends_nothing_if_its_projection_does_not_exist()
    {
        await using var shop = await StartAsync(app => app.MapDaybook("/api").MapPost("send", SendAsync).WaitForProjections("level"));

        Assert.Equal(400, (await PostAsync(shop, "send")).Status);
        Assert.Null((await shop.Book.ReadAsync<Stock>("tea")).State);
    }

    [Fact]
    public async Task Policy_and_body_limit_apply_to_a_mapped_command()
    {
        await using var shop = await StartAsync(app => app
            .MapDaybook("/api", options => options.ExposeNothing().Authorize<Order>(Users.Operators).MaxBodyBytes = 50)
            .MapCommand<string, Order>("order", (item, _) => new(item, 1)));

        Assert.Equal(403, (await PostAsync(shop, "order")).Status);
        Assert.Equal(200, (await PostAsync(shop, "order", "ada")).Status);
        Assert.Equal(413, (await PostAsync(shop, "order", "ada", new string('a', 60))).Status);
    }

    [Fact]
    public async Task Filter_fails_for_a_class_name_unless_raw_events_have_it_and_for_a_similar_name()
    {
        await using var book = await new DaybookBuilder().UseMemory().AddHandlers(typeof(StockHandlers)).OpenAsync(logging: _log);

        var refused = await Assert.ThrowsAsync<DaybookException>(() => CountAsync(nameof(Ordered)));
        await book.Streams.AppendAsync(new("log/1"), ExpectedVersion.Any, new[] { new EventData("Ordered", "{}"u8.ToArray()) }, NewId);

        Assert.Contains("'shop.ordered.v1'", refused.Message, StringComparison.Ordinal);
        Assert.Equal(1, await CountAsync(nameof(Ordered)));
        var similar = await Assert.ThrowsAsync<DaybookException>(() => CountAsync("shop.ordered"));
        Assert.Contains("'shop.ordered.v1'", similar.Message, StringComparison.Ordinal);

        Task<int> CountAsync(string type) => book.Streams.ReadAllAsync(filter: new() { Types = [type] }).CountAsync().AsTask();
    }

    [Fact]
    public async Task Projection_with_a_class_name_as_its_category_keeps_the_book_from_opening()
    {
        var builder = new DaybookBuilder().UseMemory().AddHandlers(typeof(StockHandlers)).AddProjection<Misnamed, Level>();

        var refused = await Assert.ThrowsAsync<DaybookException>(async () => await builder.OpenAsync());

        Assert.Contains("Use its stored name, 'stock'", refused.Message, StringComparison.Ordinal);
    }

    /// <summary><see cref="Levels"/> parks at this order, so a response that has waited names it as behind.</summary>
    private static async Task<OutcomeResult> SendAsync(IDaybook book) => new(await book.SendAsync(new Order("tea", 13), NewId));

    private static async Task<(int Status, string Body)> PostAsync(RunningShop shop, string route, string user = "bob", string body = "tea")
    {
        using var content = JsonContent.Create(body);
        content.Headers.Add(Users.Header, user);
        content.Headers.Add(CommandHeaders.IdempotencyKey, $"{NewId}");
        using var response = await shop.Client.PostAsync(new Uri(shop.Address, $"/api/{route}"), content);
        return ((int)response.StatusCode, await response.Content.ReadAsStringAsync());
    }

    private Task<RunningShop> StartAsync(Action<WebApplication>? map, Action<WebApplicationBuilder>? more = null) =>
        RunningShop.StartAsync(Users.Add + more + (builder => builder.Logging.AddProvider(_log)), map, store: book => book.UseMemory());

    [Projection("misnamed", Categories = [nameof(Stock)])]
    private sealed class Misnamed : IDocumentProjection<Level>
    {
        public IEnumerable<string> KeysOf(ProjectedEvent projected) => [];

        public Level? Apply(string key, Level? document, ProjectedEvent projected) => document;
    }
}

using System.Net;
using System.Net.ServerSentEvents;
using System.Text.Json;
using Daybook.AspNetCore;
using Microsoft.AspNetCore.Builder;

namespace Daybook.Hosting.Tests.Http;

/// <summary>A body near the nesting limit of JSON is stored and served everywhere, or refused as the sender's mistake.</summary>
[Integration]
public sealed class DeepBodyTests : IAsyncLifetime
{
    private Gateway _gateway = null!;

    public async Task InitializeAsync() => _gateway = await Gateway.StartAsync(book: book => book.AddHandlers(typeof(Handlers)),
        conventions: all =>
        {
            all.MapEvents();
            all.MapReadTogether();
            all.MapGet("/view", async (IDaybook book) =>
                new AggregateResult<Sheet>(await book.ReadAsync<Sheet>("a"), sheet => new[] { sheet }));
        });

    public async Task DisposeAsync() => await _gateway.DisposeAsync();

    [Fact]
    public async Task Deepest_body_comes_back_as_a_result_a_state_and_an_event()
    {
        var content = new string('[', 63) + new string(']', 63);

        Assert.Contains(content, await PostAsync(nameof(Write), content, HttpStatusCode.OK), StringComparison.Ordinal);

        foreach (var path in new[] { "aggregates/sheet/a", "aggregates?id=sheet/a", "view" })
            Assert.Contains(content, await _gateway.Client.Http.GetStringAsync($"/daybook/{path}"), StringComparison.Ordinal);
        await using var events = await _gateway.Client.Http.GetStreamAsync("/daybook/events");
        Assert.Contains(content, (await SseParser.Create(events).EnumerateAsync().FirstAsync()).Data, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(nameof(Write), 64, "depth")]
    [InlineData(nameof(Wrap), 63, "nested too deeply")]
    public async Task Body_that_is_too_deep_alone_or_in_its_event_is_refused(string command, int depth, string cause)
    {
        var problem = await PostAsync(command, new string('[', depth) + new string(']', depth), HttpStatusCode.BadRequest);

        Assert.Contains(cause, problem, StringComparison.Ordinal);
        Assert.Equal(404, (await _gateway.ReadAsync("sheet/a")).Status);
    }

    private async Task<string> PostAsync(string command, string content, HttpStatusCode expected)
    {
        using var body = new StringContent($$"""{"sheet":"a","content":{{content}}}""", null, "application/json");
        body.Headers.Add("Idempotency-Key", "1");
        using var response = await _gateway.Client.Http.PostAsync($"/daybook/commands/{command}", body);
        var text = await response.Content.ReadAsStringAsync();
        Assert.True(response.StatusCode == expected, text);
        return text;
    }

    private sealed record Write(string Sheet, JsonElement Content);

    private sealed record Wrap(string Sheet, JsonElement Content);

    [EventType("hosting.sheet-written")]
    private sealed record Written(JsonElement Content, JsonElement[]? Drafts = null);

    private sealed record Sheet(JsonElement Content)
    {
        public static Sheet Create(Written e) => new(e.Content);
    }

    private static class Handlers
    {
        public static Decision<Sheet> Handle(Write c, Sheet? sheet) => Decision.Emit(new Written(c.Content)).Return(new Sheet(c.Content));

        public static Decision Handle(Wrap c, Sheet? sheet) => Decision.Emit(new Written(c.Content, [c.Content]));
    }
}

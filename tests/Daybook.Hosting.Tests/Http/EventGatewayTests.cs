using System.Net.ServerSentEvents;
using Daybook.AspNetCore;

namespace Daybook.Hosting.Tests.Http;

[Integration]
public sealed class EventGatewayTests : IAsyncLifetime
{
    private Gateway _gateway = null!;

    public async Task InitializeAsync()
    {
        _gateway = await Gateway.StartAsync(conventions: all =>
        {
            all.MapEvents();
            all.MapEvents("/cups", new EventFilter { Category = "cup" });
        });
        await _gateway.PutAsync("a", 1);
        await _gateway.PutAsync("a", 2);
    }

    public async Task DisposeAsync() => await _gateway.DisposeAsync();

    [Fact]
    public async Task Client_that_connects_again_goes_on_after_its_last_event()
    {
        var first = await ReadAsync(1);
        Assert.Equal("hosting.put-in", first[0].EventType);
        Assert.Contains("\"stream\":\"jar/a\",\"version\":1,", first[0].Data, StringComparison.Ordinal);
        Assert.EndsWith("\"data\":{\"amount\":1}}", first[0].Data, StringComparison.Ordinal);

        var second = await ReadAsync(1, first[0].EventId);
        Assert.EndsWith("{\"amount\":2}}", second[0].Data, StringComparison.Ordinal);
        var third = ReadAsync(1, second[0].EventId);
        await _gateway.PutAsync("b", 3);
        Assert.EndsWith("{\"amount\":3}}", (await third)[0].Data, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Server_stops_while_clients_wait_for_events()
    {
        using var response = await _gateway.Client.Http.GetAsync("/daybook/cups", HttpCompletionOption.ResponseHeadersRead);
        var reading = response.Content.ReadAsStringAsync();
        await _gateway.Book.SendAsync(new Put("a", 3), new CommandId(Guid.NewGuid()));
        await _gateway.StopAsync();
        Assert.Equal("", await reading);
    }

    [Fact]
    public async Task Silent_stream_sends_comments_and_then_the_next_event()
    {
        await using var gateway = await Gateway.StartAsync(
            options => options.EventHeartbeat = TimeSpan.FromMilliseconds(5), all => all.MapEvents());
        using var response = await gateway.Client.Http.GetAsync("/daybook/events", HttpCompletionOption.ResponseHeadersRead);
        Assert.Equal(["no"], response.Headers.GetValues("X-Accel-Buffering"));
        await using var stream = await response.Content.ReadAsStreamAsync();
        var beats = new byte[6];
        await stream.ReadExactlyAsync(beats);
        Assert.Equal(":\n\n:\n\n"u8.ToArray(), beats);
        await gateway.PutAsync("a", 1);
        Assert.Equal("hosting.put-in", (await SseParser.Create(stream).EnumerateAsync().FirstAsync()).EventType);
    }

    [Theory]
    [InlineData("7", 400, "is not a position of a book")]
    [InlineData("00000000000000000000000000000001-7", 410, "The position belongs to book")]
    public async Task Event_from_which_nobody_can_go_on_is_a_problem(string after, int status, string detail) =>
        Assert.Contains(detail, (await _gateway.Client.GetAsync($"/daybook/events?after={after}")).Problem(status),
            StringComparison.Ordinal);

    private async Task<List<SseItem<string>>> ReadAsync(int events, string? after = null)
    {
        await using var stream = await _gateway.Client.Http.GetStreamAsync($"/daybook/events?after={after}");
        return await SseParser.Create(stream).EnumerateAsync().Take(events).ToListAsync();
    }
}

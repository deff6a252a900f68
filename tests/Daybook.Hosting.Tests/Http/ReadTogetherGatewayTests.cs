using Daybook.AspNetCore;

namespace Daybook.Hosting.Tests.Http;

/// <summary>Several aggregates at one moment, over HTTP.</summary>
[Integration]
public sealed class ReadTogetherGatewayTests
{
    private const string Upper = "7C42CA9B-9EAB-4D04-80B3-40F10B0C54A1";

    [Fact]
    public async Task Each_id_gets_its_state_and_version_and_a_bad_query_gets_its_reason()
    {
        await using var gateway = await StartAsync();
        await gateway.PutAsync("a/b", 3);
        await gateway.SendAsync("Label", $$"""{"sticker":"{{Upper}}"}""");

        var read = await ReadAsync(gateway, $"id=jar/a%2Fb&id=jar/none&id=sticker/{Upper}&id=jar/a/b");

        var items = read.Body.EnumerateArray().ToArray();
        Assert.Equal([1, 0, 1, 1], items.Select(item => item.GetProperty("version").GetInt32()));
        Assert.Equal("""{"stream":"jar/none","version":0,"state":null}""", items[1].GetRawText());
        Assert.Equal((await gateway.ReadAsync("jar/a/b")).Body.GetRawText(), items[0].GetProperty("state").GetRawText());
        Assert.Equal(1, items[2].GetProperty("state").GetProperty("amount").GetInt32());
        Assert.StartsWith("Specify the aggregates", (await ReadAsync(gateway, "")).Problem(400), StringComparison.Ordinal);
        Assert.Contains("CATEGORY/KEY", (await ReadAsync(gateway, "id=jar/a&id=jar")).Problem(400), StringComparison.Ordinal);
        Assert.Contains("category is 'jar'", (await ReadAsync(gateway, "id=jars/a")).Problem(404), StringComparison.Ordinal);
        var tooMany = await ReadAsync(gateway, string.Join('&', Enumerable.Range(0, 101).Select(i => $"id=jar/{i}")));
        Assert.Contains("at most 100", tooMany.Problem(400), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Policy_of_any_named_aggregate_holds_for_the_whole_read()
    {
        await using var gateway = await StartAsync(options => options.Authorize<Sticker>("keepers"));
        const string Both = $"id=jar/a&id=sticker/{Upper}";

        Assert.Equal(200, (await ReadAsync(gateway, "id=jar/a&id=jar/b")).Status);
        Assert.Equal(401, (await ReadAsync(gateway, Both)).Status);
        Assert.Equal(403, (await ReadAsync(gateway, Both, NamedUser.As("ann"))).Status);
        Assert.Equal(200, (await ReadAsync(gateway, Both, NamedUser.As("kim/keeper"))).Status);
    }

    [Fact]
    public async Task Aggregate_that_is_not_exposed_is_unknown()
    {
        await using var gateway = await StartAsync(options => options.Expose<Jar>());

        Assert.Equal("No aggregates have the category 'sticker'.", (await ReadAsync(gateway, $"id=jar/a&id=sticker/{Upper}")).Problem(404));
    }

    private static Task<Gateway> StartAsync(Action<DaybookHttpOptions>? configure = null) =>
        Gateway.StartAsync(configure, all => all.MapReadTogether(), book: book => book.AddHandlers(typeof(StickerHandlers)));

    private static Task<Answer> ReadAsync(Gateway gateway, string query, params IEnumerable<(string Name, string Value)> headers) =>
        gateway.Client.GetAsync($"/daybook/aggregates?{query}", headers);

    private sealed record Label(Guid Sticker);

    private sealed record Sticker(int Amount)
    {
        public static Sticker Create(PutIn e) => new(e.Amount);
    }

    private static class StickerHandlers
    {
        public static Decision Handle(Label c, Sticker? sticker) => Decision.Emit(new PutIn(1));
    }
}

using System.Text.Json;

namespace Daybook.Hosting.Tests.Http;

/// <summary>Keys on their way into addresses and out of them.</summary>
[Integration]
public sealed class AddressTests(SharedGateway shared) : IClassFixture<SharedGateway>
{
    private const string Upper = "7C42CA9B-9EAB-4D04-80B3-40F10B0C54A";

    private Gateway Gateway => shared.Gateway;

    [Theory]
    [InlineData("north/17")]
    [InlineData("north%2F17")]
    [InlineData("/a//b/")]
    [InlineData("a/../b")]
    [InlineData("50% + \u00fc?#\\ ")]
    [InlineData("..")]
    public async Task Aggregate_is_found_at_its_location_and_under_its_escaped_key(string key)
    {
        var created = await Gateway.SendAsync("Ship", JsonSerializer.Serialize(new { parcel = key, note = key, shippingSpeed = 0 }));
        var location = new Uri(created.Response.RequestMessage!.RequestUri!, created.Response.Headers.Location!);
        Assert.Equal(key, (await Gateway.Client.GetAsync(location.AbsoluteUri)).Text("note"));
        Assert.Equal(key, (await Gateway.ReadAsync($"parcel{(key == ".." ? "?key=" : "/")}{Uri.EscapeDataString(key)}")).Text("note"));
    }

    [Theory]
    [InlineData("Stack", $$"""{"byGuid":"{{Upper}}1"}""", $"crate/{Upper}1")]
    [InlineData("Stack", $$$"""{"byId":{"value":"{{{Upper}}}2"}}""", $"crate/{Upper}2")]
    [InlineData("Stack", """{"byDay":"2024-02-29"}""", "crate/2024-02-29")]
    [InlineData("Stack", """{"bySpeed":1}""", "crate/1?version=1")]
    [InlineData("Stack", """{"byPrice":2.50}""", "crate/2.50")]
    [InlineData("Route", $$"""{"van":"{{Upper}}3","day":"2024-02-29"}""", $"tour/{Upper}3,2024-02-29")]
    public async Task Typed_key_is_found_as_the_client_wrote_it(string command, string json, string path)
    {
        Assert.Equal(200, (await Gateway.SendAsync(command, json)).Status);
        Assert.Equal("1", (await Gateway.ReadAsync(path)).Text("amount"));
    }

    [Fact]
    public async Task Text_keys_that_differ_in_case_stay_apart()
    {
        await Gateway.PutAsync($"{Upper}4".ToLowerInvariant(), 1);
        Assert.Equal(404, (await Gateway.ReadAsync($"jar/{Upper}4")).Status);
    }
}

namespace Daybook.Hosting.Tests.Http;

/// <summary>Whose key a text is, and what a retry gets once its body would be refused.</summary>
[Integration]
public sealed class RetryGatewayTests(SharedGateway shared) : IClassFixture<SharedGateway>
{
    private Gateway Gateway => shared.Gateway;

    [Theory]
    [InlineData("commands/Put")]
    [InlineData("offers")]
    [InlineData("own")]
    public async Task J5_text_key_belongs_to_its_tenant_also_if_an_earlier_release_recorded_it(string path)
    {
        var earlier = CommandId.From("http", path);
        await Gateway.Book.SendAsync(new Put(path, 1), earlier, new CommandOptions { Tenant = "north" });
        var versions = new List<string?>();
        foreach (var tenant in new[] { "north", "south", "west", "south", "north" })
            versions.Add((await PostAsync(path, $$"""{"jar":"{{path}}","amount":1}""", path, tenant)).Text("version"));
        Assert.Equal(["1", "2", "3", "2", "1"], versions);
        Assert.Equal("CommandIdReused", (await PostAsync(path, $$"""{"jar":"{{path}}","amount":2}""", path, "north")).Text("code"));
    }

    [Fact]
    public async Task Command_that_contains_its_id_is_recognized_under_the_id_of_an_earlier_release()
    {
        var earlier = CommandId.From("http", "jar");
        await Gateway.Book.SendAsync(new Put($"{earlier}", 1), earlier, new CommandOptions { Tenant = "north" });
        var retried = await PostAsync("jars", """{"amount":1}""", "jar", "north");
        Assert.Equal(("1", $"/jars/%C3%BC/{earlier}"), (retried.Text("version"), retried.Response.Headers.Location?.OriginalString));
        Assert.NotEqual($"{earlier}", (await PostAsync("jars", """{"amount":1}""", "jar", "south")).Text("commandId"));
    }

    [Fact]
    public async Task Guid_of_another_tenant_gives_no_result()
    {
        var (key, json) = ($"{Guid.NewGuid()}", """{"parcel":"guid","shippingSpeed":0}""");
        Assert.Equal(201, (await PostAsync("commands/Ship", json, key, "north")).Status);
        var other = await PostAsync("commands/Ship", json, key, "south");
        Assert.Equal(("CommandIdReused", null), (other.Text("code"), other.Text("result")));
        Assert.DoesNotContain("tenant", other.Problem(422), StringComparison.Ordinal);
    }

    [Fact]
    public async Task J5_body_that_was_accepted_once_gets_its_outcome_although_it_is_invalid_now()
    {
        const string Json = """{"parcel":"old","shippingSpeed":99}""";
        await Gateway.Book.SendAsync(new Ship("old", null) { ShippingSpeed = (Speed)99 }, CommandId.From("http", "lax"),
            new CommandOptions { Tenant = "north" });
        Assert.Equal((201, 400), ((await PostAsync("commands/Ship", Json, "lax", "north")).Status,
            (await PostAsync("commands/Ship", Json, "lax", "south")).Status));
        Assert.Equal(400, (await PostAsync("commands/Ship", """{"parcel":"old","shippingSpeed":98}""", "lax", "north")).Status);
        Assert.Equal(1, (await Gateway.Book.ReadAsync<Parcel>("old")).Version.Value);
    }

    [Fact]
    public async Task Invalid_body_does_not_get_the_outcome_of_a_caller_without_a_tenant()
    {
        const string Json = """{"parcel":"plain","shippingSpeed":99}""";
        await Gateway.Book.SendAsync(new Ship("plain", null) { ShippingSpeed = (Speed)99 }, CommandId.From("http", "plain"));

        Assert.Equal(201, (await Gateway.Client.PostAsync("/daybook/commands/Ship", Json, "plain")).Status);
        Assert.Equal(400, (await PostAsync("commands/Ship", Json, "plain", "south")).Status);
    }

    [Theory]
    [InlineData(400, 200)]
    [InlineData(403, 403)]
    public async Task J5_outcome_overrules_a_refusal_of_the_application_unless_it_denies_access(int refusal, int status)
    {
        var (key, json) = ($"refused by {refusal}", """{"jar":"offer","amount":1}""");
        Assert.Equal(200, (await PostAsync("offers", json, key, "north")).Status);
        shared.Refusal = refusal;
        var (retry, stranger) = (await PostAsync("offers", json, key, "north"), await PostAsync("offers", json, key, "south"));
        shared.Refusal = null;
        Assert.Equal((status, refusal), (retry.Status, stranger.Status));
    }

    private Task<Answer> PostAsync(string path, string json, string key, string tenant) =>
        Gateway.Client.PostAsync($"/daybook/{path}", json, key, ("X-Tenant-Id", tenant));
}

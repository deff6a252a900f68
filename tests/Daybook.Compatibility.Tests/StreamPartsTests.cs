using System.Text.Json;

namespace Daybook.Compatibility.Tests;

/// <summary>The parts of a stream name, which must not disturb the data and helpers of earlier programs.</summary>
public sealed class StreamPartsTests
{
    [Theory]
    [InlineData("order/17", "order", "17", null), InlineData("file/2026/report", "file", "2026/report", null)]
    [InlineData("audit", "audit", "", null), InlineData("order/", "order", "", null)]
    [InlineData("order/@tenant:north/17", "order", "17", "north"), InlineData("file/@tenant:north/a/b", "file", "a/b", "north")]
    [InlineData("order/@tenant:north", "order", "@tenant:north", null), InlineData("order/@tenant:north/", "order", "@tenant:north/", null)]
    [InlineData("order/@tenant:a b/17", "order", "@tenant:a b/17", null), InlineData("order/@tenant:/17", "order", "@tenant:/17", null)]
    public void Name_has_a_category_a_key_and_maybe_a_tenant(string name, string category, string key, string? tenant)
    {
        var stream = new StreamId(name);

        Assert.Equal((category, key, tenant), (stream.Category, stream.Key, stream.Tenant));
    }

    [Theory]
    [InlineData("bank/account/eu/ann", "bank/account", "eu/ann"), InlineData("bank/accounts/ann", "bank/account", null)]
    [InlineData("bank/account", "bank/account", null), InlineData("order/@tenant:acme/17", "order", "@tenant:acme/17")]
    public void Key_after_a_known_category_is_unchanged(string name, string category, string? key) =>
        Assert.Equal(key, new StreamId(name).KeyAfter(category));

    [Fact]
    public void Default_id_has_empty_parts() => Assert.Equal(("", ""), (default(StreamId).Category, default(StreamId).Key));

    [Fact]
    public void Stored_form_has_no_parts() => Assert.Equal("""{"Value":"order/17"}""", JsonSerializer.Serialize(new StreamId("order/17")));
}

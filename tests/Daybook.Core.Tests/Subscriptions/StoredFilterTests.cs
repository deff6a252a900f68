using Daybook.Core.Log;

namespace Daybook.Core.Tests.Subscriptions;

public sealed class StoredFilterTests
{
    [Theory]
    [InlineData("all streams", null, null, null, null, null)]
    [InlineData("all streams, partition 12", null, null, null, null, 12)]
    [InlineData("streams 'order/north:…', types 'a', 'b'", "order/north:", null, null, "a|b", null)]
    [InlineData("streams of tenant 'north' in group 'o'brien', types 'a', partition 0", null, "north", "o'brien", "a", 0)]
    [InlineData("all streams in group 'x, partition 3'", null, null, "x, partition 3", null, null)]
    public void Stored_text_keeps_its_meaning(string text, string? prefix, string? tenant, string? group, string? types, int? partition)
    {
        var filter = new StoredFilter(prefix, tenant, group, types?.Split('|'), partition);

        Assert.Equal(text, filter.ToString());
        Assert.Equivalent(filter, StoredFilter.Parse(text), strict: true);
    }

    [Fact]
    public void Unknown_text_is_not_guessed_at() => Assert.Null(StoredFilter.Parse("some streams, partition 3"));
}

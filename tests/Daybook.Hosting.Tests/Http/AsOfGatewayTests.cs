using Daybook.AspNetCore;

namespace Daybook.Hosting.Tests.Http;

/// <summary>Aggregates as of a time, over HTTP.</summary>
[Integration]
public sealed class AsOfGatewayTests
{
    [Fact]
    public async Task One_aggregate_or_several_are_read_as_of_a_time_and_a_bad_query_gets_its_reason()
    {
        await using var gateway = await Gateway.StartAsync(conventions: all => all.MapReadTogether());
        await gateway.PutAsync("a", 3);
        await gateway.PutAsync("a", 4);
        await gateway.PutAsync("b", 5);
        var first = (await gateway.Book.Streams.ReadAsync(new StreamId("jar/a")).FirstAsync()).Metadata.Time
            .ToOffset(TimeSpan.FromHours(2));

        Assert.Equal(3, (await gateway.ReadAsync($"jar/a?asOf={first:O}")).Body.GetProperty("amount").GetInt32());
        Assert.Equal(7, (await gateway.ReadAsync("jar/a?asOf=2999-01-01&timeZone=Asia/Tokyo")).Body.GetProperty("amount").GetInt32());
        var both = await gateway.Client.GetAsync($"/daybook/aggregates?id=jar/a&id=jar/b&asOf={first:O}");
        Assert.Equal([1, 0], both.Body.EnumerateArray().Select(item => item.GetProperty("version").GetInt32()));

        Assert.Equal("There was no jar 'a' as of 2001-01-01T23:59:59.9999999Z.",
            (await gateway.ReadAsync("jar/a?asOf=2001-01-01")).Problem(404));
        Assert.Contains("Use the form", (await gateway.ReadAsync("jar/a?asOf=yesterday")).Problem(400), StringComparison.Ordinal);
        Assert.Contains("Use the form", (await gateway.ReadAsync("jar/a?asOf=")).Problem(400), StringComparison.Ordinal);
        Assert.Contains("not both", (await gateway.ReadAsync("jar/a?asOf=2999-01-01&version=1")).Problem(400), StringComparison.Ordinal);
    }
}

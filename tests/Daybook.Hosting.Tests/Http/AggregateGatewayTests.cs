using System.Net;

namespace Daybook.Hosting.Tests.Http;

[Integration]
public sealed class AggregateGatewayTests : IAsyncLifetime
{
    private Gateway _gateway = null!;

    public async Task InitializeAsync()
    {
        _gateway = await Gateway.StartAsync();
        await _gateway.PutAsync("a/b c", 1);
        await _gateway.PutAsync("a/b c", 2);
    }

    public async Task DisposeAsync() => await _gateway.DisposeAsync();

    [Theory]
    [InlineData("", 3, "\"2-")]
    [InlineData("?version=1", 1, "\"1-")]
    public async Task State_is_read_as_json_with_its_version(string query, int amount, string tag)
    {
        var answer = await _gateway.ReadAsync($"jar/a/b%20c{query}");
        Assert.Equal((200, $$"""{"amount":{{amount}}}"""), (answer.Status, answer.Body.ToString()));
        Assert.StartsWith(tag, answer.Response.Headers.ETag?.ToString(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("\"2\"", 304)]
    [InlineData("\"1\", W/\"2\"", 304)]
    [InlineData("*", 304)]
    [InlineData("\"1\"", 200)]
    public async Task State_that_the_client_has_is_not_sent_again(string known, int status)
    {
        var answer = await _gateway.ReadAsync("jar/a/b%20c", ("If-None-Match", known));
        Assert.Equal((status, await TagAsync()), (answer.Status, answer.Response.Headers.ETag?.ToString()));
    }

    [Fact]
    public async Task Head_is_answered_without_a_body()
    {
        using var request = new HttpRequestMessage(HttpMethod.Head, "/daybook/aggregates/jar/a/b%20c");
        var answer = await _gateway.Client.SendAsync(request);
        Assert.Equal((HttpStatusCode.OK, await TagAsync()), (answer.Response.StatusCode, answer.Response.Headers.ETag?.ToString()));
    }

    [Theory]
    [InlineData("jar/none", 404, "There is no jar 'none'.")]
    [InlineData("jar/a/b%20c?version=0", 404, "There is no jar 'a/b c'.")]
    [InlineData("jars/a", 404, "No aggregates have the category 'jars'; the nearest known category is 'jar'.")]
    [InlineData("jar", 400, "The key of an aggregate must not be empty.")]
    [InlineData("jar/a?version=x", 400, "'version' must be an aggregate version (0 or greater); it was 'x'.")]
    public async Task What_cannot_be_read_is_a_problem(string path, int status, string detail) =>
        Assert.Equal(detail, (await _gateway.ReadAsync(path)).Problem(status));

    [Fact]
    public async Task Version_that_lies_in_the_future_is_refused() =>
        Assert.Contains("version 7", (await _gateway.ReadAsync("jar/a/b%20c?version=7")).Problem(400), StringComparison.Ordinal);

    private async Task<string?> TagAsync() => (await _gateway.ReadAsync("jar/a/b%20c")).Response.Headers.ETag?.ToString();
}

using Daybook.Core.Operations;

namespace Daybook.Hosting.Tests;

/// <summary>The tool's client is only created here, so nothing connects to these addresses.</summary>
public sealed class NodeTokenTests
{
    [Theory, InlineData("http://shop.example/dashboard/"), InlineData("http://192.0.2.1:8080/"), InlineData("http://localhost.example/")]
    public void Token_is_refused_for_http_beyond_loopback(string address)
    {
        var refused = Assert.Throws<DaybookException>(() => new NodeClient(new Uri(address), "secret"));

        Assert.Contains("https://", refused.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("secret", refused.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("https://shop.example/", "secret"), InlineData("http://shop.example/", null)]
    [InlineData("http://localhost:5000/", "secret"), InlineData("http://127.0.0.1/", "secret"), InlineData("http://[::1]/", "secret")]
    public void Other_addresses_are_accepted(string address, string? token) =>
        Assert.Null(Record.Exception(() => new NodeClient(new Uri(address), token).Dispose()));
}

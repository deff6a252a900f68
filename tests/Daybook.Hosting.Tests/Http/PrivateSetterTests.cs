using Daybook.AspNetCore;

namespace Daybook.Hosting.Tests.Http;

/// <summary>System.Text.Json skips a member with a private setter, so the handler would get its default value.</summary>
[Integration]
public sealed class PrivateSetterTests
{
    [Fact]
    public async Task Body_that_gives_such_a_member_is_refused_and_nothing_is_written()
    {
        await using var gateway = await Gateway.StartAsync(
            conventions: all => all.MapCommand<Tip, Put>("/tips", (tip, _) => new Put(tip.Jar, tip.Amount)));
        var refused = await gateway.Client.PostAsync("/daybook/tips", """{"jar":"a","amount":25}""", null, []);
        Assert.Contains("'amount' has no public setter", refused.Problem(400), StringComparison.Ordinal);
        Assert.Null((await gateway.Book.ReadAsync<Jar>("a")).State);
    }

    public sealed record Tip(string Jar)
    {
        public int Amount { get; private set; }
    }
}

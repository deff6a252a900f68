using Microsoft.Extensions.DependencyInjection;

namespace Daybook.Hosting.Tests.Http;

/// <summary>Entity tags and conditional requests (RFC 9110, section 13).</summary>
[Integration]
public sealed class PreconditionTests(SharedGateway shared) : IClassFixture<SharedGateway>
{
    private Gateway Gateway => shared.Gateway;

    [Theory]
    [InlineData("*", null, true, 200)]
    [InlineData("*", null, false, 412)]
    [InlineData("\"7\", \"1\"", null, true, 200)]
    [InlineData("\"7\", \"11\"", null, true, 412)]
    [InlineData("\"1-gzip\"", null, true, 200)]
    [InlineData("W/\"1\"", null, true, 412)]
    [InlineData("\"other\", \"-1\", \"99999999999999999999\"", null, true, 412)]
    [InlineData(null, "W/\"1\", \"2\"", true, 412)]
    [InlineData(null, "\"2\"", true, 200)]
    [InlineData(null, "\"1\"", false, 200)]
    [InlineData("\"1\"", "\"1\"", true, 412)]
    [InlineData("*", "*", false, 412)]
    public async Task Command_takes_effect_only_if_its_preconditions_hold(string? match, string? noneMatch, bool exists, int status)
    {
        var jar = $"{Guid.NewGuid()}";
        if (exists)
            await Gateway.PutAsync(jar, 1);
        (string Name, string? Value)[] headers = [("If-Match", match), ("If-None-Match", noneMatch)];
        var answer = await Gateway.PutAsync(jar, 1, null, headers.Where(h => h.Value is not null).Select(h => (h.Name, h.Value!)));
        Assert.Equal(status, answer.Status);
        Assert.Equal((exists ? 1 : 0) + (status == 200 ? 1 : 0), (await Gateway.Book.ReadAsync<Jar>(jar)).Version.Value);
    }

    [Fact]
    public async Task Concurrent_commands_for_any_version_do_not_conflict()
    {
        await Gateway.PutAsync("busy", 1);
        var answers = await Task.WhenAll(Enumerable.Range(0, 10).Select(_ => Gateway.PutAsync("busy", 1, null, ("If-Match", "*"))));
        Assert.All(answers, answer => Assert.Equal(200, answer.Status));
    }

    [Fact]
    public async Task Tag_of_a_state_serves_reads_and_commands()
    {
        await Gateway.PutAsync("tagged", 1);
        var tag = TagOf(await Gateway.ReadAsync("jar/tagged"));
        Assert.Equal(304, (await Gateway.ReadAsync("jar/tagged", ("If-Match", tag), ("If-None-Match", $"W/{tag}"))).Status);
        Assert.EndsWith("without 'W/'.", (await Gateway.PutAsync("tagged", 1, null, ("If-Match", $"W/{tag}"))).Problem(412),
            StringComparison.Ordinal);
        Assert.Equal(200, (await Gateway.PutAsync("tagged", 1, null, ("If-Match", tag))).Status);
        Assert.Equal(412, (await Gateway.ReadAsync("jar/tagged", ("If-Match", tag))).Status);
    }

    [Fact]
    public async Task Tag_changes_when_a_person_is_forgotten()
    {
        await Gateway.SendAsync("SignIn", """{"visitor":"17","name":"Ann"}""");
        var tag = TagOf(await Gateway.ReadAsync("visitor/17"));
        await Gateway.Services.GetRequiredService<IPersonalData>().ForgetAsync(StreamId.For("visitor", "17"));
        var answer = await Gateway.ReadAsync("visitor/17", ("If-None-Match", $"{tag}, \"1\""));
        Assert.Equal((200, """{"name":null}"""), (answer.Status, answer.Body.ToString()));
    }

    [Fact]
    public async Task Tag_of_one_tenant_does_not_match_the_state_of_another()
    {
        await Gateway.PutAsync("north/jar", 1);
        await Gateway.PutAsync("south/jar", 2);
        var tag = TagOf(await Gateway.Client.GetAsync("/daybook/mine?user=north"));
        Assert.Equal("2", (await Gateway.Client.GetAsync("/daybook/mine?user=south", ("If-None-Match", $"{tag}, \"1\""))).Text("amount"));
    }

    private static string TagOf(Answer answer) => answer.Response.Headers.ETag!.Tag;
}

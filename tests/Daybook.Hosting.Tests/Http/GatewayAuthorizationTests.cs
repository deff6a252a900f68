using Daybook.AspNetCore;
using Microsoft.AspNetCore.Builder;

namespace Daybook.Hosting.Tests.Http;

/// <summary>Who may send and read what is decided by ASP.NET, before the body is read.</summary>
[Integration]
public sealed class GatewayAuthorizationTests
{
    private static readonly (string, string) s_anybody = NamedUser.As("ann");
    private static readonly (string, string) s_keeper = NamedUser.As("kim/keeper");

    [Fact]
    public async Task Policy_for_all_endpoints_holds_for_unknown_names_too()
    {
        await using var gateway = await Gateway.StartAsync(conventions: all => all.RequireAuthorization());
        Assert.Equal(401, (await gateway.PutAsync("a", 1)).Status);
        Assert.Equal(401, (await gateway.SendAsync("Nothing", "{}")).Status);
        Assert.Equal(401, (await gateway.ReadAsync("jar/a")).Status);
        Assert.Equal(200, (await gateway.PutAsync("a", 1, null, s_anybody)).Status);
        Assert.Equal(200, (await gateway.ReadAsync("jar/a", s_anybody)).Status);
    }

    [Fact]
    public async Task Policy_of_a_command_holds_for_each_of_its_names_and_for_no_other_command()
    {
        await using var gateway = await Gateway.StartAsync(options => options.Authorize<Put>("keepers"));
        Assert.Equal(401, (await gateway.PutAsync("a", 1)).Status);
        foreach (var name in new[] { "Put", "put", typeof(Put).FullName! })
            Assert.Equal(403, (await gateway.SendAsync(name, "no json", null, s_anybody)).Status);
        Assert.Equal(200, (await gateway.PutAsync("a", 1, null, s_keeper)).Status);
        Assert.Equal(200, (await gateway.SendAsync("Take", """{"jar":"a","amount":1}""")).Status);
    }

    [Fact]
    public async Task Policy_of_an_aggregate_holds_for_its_states()
    {
        await using var gateway = await Gateway.StartAsync(options => options.Authorize<Jar>("keepers"));
        await gateway.PutAsync("a", 1);
        Assert.Equal(403, (await gateway.ReadAsync("jar/a", s_anybody)).Status);
        Assert.Equal(200, (await gateway.ReadAsync("jar/a", s_keeper)).Status);
    }

    [Fact]
    public async Task What_is_not_exposed_is_answered_as_if_it_did_not_exist()
    {
        await using var gateway = await Gateway.StartAsync(options => options.Expose<Put>());
        Assert.Equal(200, (await gateway.PutAsync("a", 1)).Status);
        foreach (var name in new[] { "Take", typeof(Take).FullName! })
        {
            var problem = (await gateway.SendAsync(name, """{"jar":"a","amount":1}""")).Problem(404);
            Assert.StartsWith($"No command is served under the name '{name}'", problem, StringComparison.Ordinal);
            Assert.DoesNotContain("is 'Take'", problem, StringComparison.Ordinal);
        }
        Assert.Equal("No aggregates have the category 'jar'.", (await gateway.ReadAsync("jar/a")).Problem(404));
    }

    [Fact]
    public async Task Gateway_that_exposes_aggregates_alone_takes_no_commands()
    {
        await using var gateway = await Gateway.StartAsync(options => options.ExposeAggregates());
        await gateway.Book.SendAsync(new Put("a", 1), new CommandId(Guid.NewGuid()));
        Assert.Equal("1", (await gateway.ReadAsync("jar/a")).Text("amount"));
        Assert.Equal(404, (await gateway.PutAsync("a", 1)).Status);
    }

    [Fact]
    public async Task Policy_of_plugins_holds_for_every_command_that_the_program_does_not_serve()
    {
        await using var gateway = await Gateway.StartAsync(options => options.Expose<Put>().ExposePlugins("keepers"));
        Assert.Equal(200, (await gateway.PutAsync("a", 1)).Status);
        Assert.Equal(403, (await gateway.SendAsync("Take", "{}", null, s_anybody)).Status);
        Assert.Equal(404, (await gateway.SendAsync("Take", "{}", null, s_keeper)).Status);
    }

    [Fact]
    public async Task Same_text_as_key_of_two_users_names_two_commands()
    {
        await using var gateway = await Gateway.StartAsync();
        Assert.Equal(200, (await gateway.PutAsync("a", 1, "1", s_anybody)).Status);
        Assert.Equal(200, (await gateway.PutAsync("a", 2, "1", s_keeper)).Status);
        Assert.Equal("3", (await gateway.ReadAsync("jar/a")).Text("amount"));
    }

    [Fact]
    public async Task Tenant_can_be_taken_from_the_user()
    {
        await using var gateway = await Gateway.StartAsync(options => options.TenantOf = context => context.User.FindFirst("sub")?.Value);
        await gateway.PutAsync("a", 1, null, s_anybody, ("X-Tenant-Id", "other"));
        await foreach (var recorded in gateway.Book.Streams.ReadAsync(new StreamId("jar/a")))
            Assert.Equal("ann", recorded.Metadata.Tenant);
    }

    [Fact]
    public async Task Type_that_the_book_does_not_know_fails_the_start()
    {
        var refused = await Assert.ThrowsAsync<DaybookException>(() => Gateway.StartAsync(options => options.Authorize<JarRow>("keepers")));
        Assert.Equal(ErrorCode.UnknownType, refused.Code);
        Assert.Contains(typeof(JarRow).FullName!, refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Host_without_a_book_has_no_gateway()
    {
        var refused = Assert.Throws<DaybookException>(() => WebApplication.CreateSlimBuilder().Build().MapDaybook());
        Assert.Contains("AddDaybook", refused.Message, StringComparison.Ordinal);
    }
}

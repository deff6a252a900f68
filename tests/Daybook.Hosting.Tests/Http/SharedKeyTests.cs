using System.Security.Claims;
using Daybook.AspNetCore;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace Daybook.Hosting.Tests.Http;

/// <summary>Two senders use one idempotency key.</summary>
[Integration]
public sealed class SharedKeyTests
{
    private readonly Guid _key = Guid.NewGuid();

    [Theory]
    [InlineData("commands/Empty", false), InlineData("mapped", false), InlineData("looked-up", false), InlineData("own", false)]
    [InlineData("commands/Empty", true), InlineData("own", true)]
    public async Task Result_goes_only_to_the_user_who_sent_the_guid_first(string route, bool separatesTenants)
    {
        await using var gateway = await StartAsync(separatesTenants ? options => options.SeparateTenants(_ => "north") : null);

        var first = await EmptyAsync(gateway, route, "ann");

        Assert.Equal(("""{"amount":7}""", $"{_key}"), (first.Text("result"), first.Text("commandId")));
        foreach (var other in new[] { "bob", "" })
            Assert.Equal("CommandIdReused", (await EmptyAsync(gateway, route, other)).Text("code"));
        Assert.Equal(first.Text("result"), (await EmptyAsync(gateway, route, "ann")).Text("result"));
    }

    [Theory, InlineData("oid"), InlineData("client_id"), InlineData("azp")]
    public void Client_application_without_a_user_has_its_own_keys(string claim)
    {
        Assert.NotEqual(IdOf("first"), IdOf("second"));

        CommandId IdOf(string client)
        {
            var context = new DefaultHttpContext { User = new(new ClaimsIdentity([new Claim(claim, client)], "bearer")) };
            context.Request.Headers["Idempotency-Key"] = "order 1";
            return RequestKey.Of(context.Request, tenant: null).Id;
        }
    }

    [Fact]
    public async Task Same_user_may_retry_at_another_route()
    {
        await using var gateway = await StartAsync();
        await EmptyAsync(gateway, "own", "ann");

        Assert.Equal("""{"amount":7}""", (await EmptyAsync(gateway, "mapped", "ann")).Text("result"));
    }

    [Fact]
    public async Task Below_the_newest_level_a_command_is_recorded_as_the_last_release_expects_and_is_recognized_afterwards()
    {
        await using var gateway = await StartAsync(book: book => book.AtPreviousLevel());
        await EmptyAsync(gateway, "own", "ann");

        Assert.IsType<Outcome.Accepted>(await gateway.Book.SendAsync(new Empty("a"), new CommandId(_key)));
        await IBookHost.Of(gateway.Book)!.Local!.Admin.FinalizeUpgradeAsync();

        Assert.Equal("""{"amount":7}""", (await EmptyAsync(gateway, "own", "ann")).Text("result"));
    }

    [Fact]
    public async Task Tenant_header_separates_text_keys_but_is_not_recorded()
    {
        await using var gateway = await Gateway.StartAsync();

        foreach (var tenant in new[] { "north", "south", "north" })
            await gateway.PutAsync("a", 1, "first", (DaybookHttpOptions.TenantHeader, tenant));

        Assert.Equal([null, null], await gateway.Book.Streams.ReadAsync(new("jar/a")).Select(e => e.Metadata.Tenant).ToListAsync());
    }

    private Task<Answer> EmptyAsync(Gateway gateway, string route, string user) =>
        gateway.Client.PostAsync($"/daybook/{route}", """{"jar":"a"}""", $"{_key}", NamedUser.As(user));

    private static async Task<Gateway> StartAsync(Action<DaybookHttpOptions>? configure = null, Action<DaybookBuilder>? book = null)
    {
        var gateway = await Gateway.StartAsync(options => (configure ?? (_ => { }))(options.Expose<Put>().Expose<Empty>()), all =>
        {
            all.MapCommand<Empty, Empty>("/mapped", (body, _) => body);
            all.MapCommand<Empty, IServiceProvider, Empty>("/looked-up", (body, _, _, _, _) => Task.FromResult(body));
            all.MapPost("/own", async (Empty body, HttpRequest request, IDaybook book) =>
                new OutcomeResult(await book.SendAsync(body, CommandHeaders.IdOf(request))));
        }, book: book);
        await gateway.Services.GetRequiredService<IBookStatus>().ReadyAsync();
        Assert.Equal(200, (await gateway.PutAsync("a", 7)).Status);
        return gateway;
    }
}

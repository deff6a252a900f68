using Daybook.AspNetCore;
using Daybook.Projections;
using Daybook.Testing;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace Daybook.Hosting.Tests.Http;

/// <summary>A gateway that separates tenants. Here each user is a tenant.</summary>
[Integration]
public sealed class TenantGatewayTests : IAsyncLifetime
{
    private static readonly (string, string) s_north = NamedUser.As("north"), s_south = NamedUser.As("south");

    private Gateway _gateway = null!;

    public async Task InitializeAsync() => _gateway = await Gateway.StartAsync(
        options => options.SeparateTenants(context => context.User.FindFirst("sub")?.Value).Creates<Put>(),
        all =>
        {
            all.MapReadTogether();
            all.MapEvents();
            all.MapGet("/jars", (IEventStore streams) => streams.StreamsAsync("jar").Select(jar => jar.Stream.Value));
            all.MapGet("/shelf", async (HttpContext context, IDaybook book, IReadModel<Contents> shelf) =>
            {
                var (own, count) = (await book.ReadAsync<Jar>("own"), await shelf.Query().CountAsync());
                return new { Seen = $"{context.GetTenantBook().Tenant} {own.Version.Value} {count}" };
            });
        },
        book: book => book.AddProjection<Shelf, Contents>());

    public async Task DisposeAsync() => await _gateway.DisposeAsync();

    [Theory]
    [InlineData("put")]
    [InlineData("0f8fad5b-d9cb-469f-a165-70867728950e")]
    public async Task Tenants_use_the_same_keys_and_idempotency_keys(string key)
    {
        var first = await _gateway.PutAsync("a", 1, key, s_north, ("X-Tenant-Id", "south"));
        Assert.Equal(201, (await _gateway.PutAsync("a", 2, key, s_south)).Status);
        var retry = await _gateway.PutAsync("a", 1, key, s_north);
        var lenient = await _gateway.SendAsync("Put", """{"jar":"a","amount":1,"removed":true}""", key, s_north);

        Assert.Equal("../aggregates/jar/a", first.Response.Headers.Location?.OriginalString);
        Assert.Equal((first.Text("position"), first.Text("position")), (retry.Text("position"), lenient.Text("position")));
        Assert.Equal("1", (await _gateway.ReadAsync("jar/a", s_north)).Text("amount"));
        Assert.Equal("2", (await _gateway.ReadAsync("jar/a", s_south)).Text("amount"));
        using var outside = _gateway.Book.LeaveTenant();
        Assert.Null((await _gateway.Book.ReadAsync<Jar>("a")).State);
    }

    [Fact]
    public async Task Suspended_tenant_can_only_read_and_a_deleted_one_is_gone()
    {
        await _gateway.PutAsync("a", 1, null, s_north);

        await _gateway.Book.Admin.SuspendTenantAsync("north");
        Assert.Equal((403, 200, 201), await StatusesAsync("first"));
        await _gateway.Book.Admin.ResumeTenantAsync("north");
        Assert.Equal((201, 200, 201), await StatusesAsync("first"));
        await _gateway.Book.Admin.DeleteTenantAsync("north");
        Assert.Equal((410, 404, 201), await StatusesAsync("second"));

        async Task<(int, int, int)> StatusesAsync(string key) => ((await _gateway.PutAsync(key, 1, key, s_north)).Status,
            (await _gateway.ReadAsync("jar/a", s_north)).Status, (await _gateway.PutAsync(key, 1, key, s_south)).Status);
    }

    [Fact]
    public async Task No_endpoint_shows_what_another_tenant_has()
    {
        await _gateway.PutAsync("secret", 1, null, s_north);
        await _gateway.PutAsync("own", 1, null, s_south);

        Assert.Equal(404, (await _gateway.ReadAsync("jar/secret", s_south)).Status);
        Assert.Equal(400, (await _gateway.ReadAsync("jar/@tenant:north/secret", s_south)).Status);
        var together = await _gateway.Client.GetAsync("/daybook/aggregates?id=jar/secret", s_south);
        Assert.Equal(0, together.Body[0].GetProperty("version").GetInt32());
        Assert.Equal("""["jar/own"]""", (await _gateway.Client.GetAsync("/daybook/jars", s_south)).Body.GetRawText());
        var all = _gateway.Services.GetRequiredService<IReadModel<Contents>>();
        await _gateway.Services.GetRequiredService<IDaybook>().WaitUntilSettledAsync(Wait.Limit);
        using (_gateway.Book.LeaveTenant())
            Assert.Equal(2, await all.Query().CountAsync());
        Assert.Equal("south 1 1", (await _gateway.Client.GetAsync("/daybook/shelf", s_south)).Text("seen"));
    }

    [Theory]
    [InlineData("")]
    [InlineData("no tenant")]
    public async Task Request_without_a_valid_tenant_is_forbidden(string user)
    {
        Assert.Contains("tenant", (await _gateway.PutAsync("a", 1, null, NamedUser.As(user))).Problem(403), StringComparison.Ordinal);
        foreach (var path in new[] { "aggregates/jar/a", "aggregates?id=jar/a", "events", "jars" })
            Assert.Equal(403, (await _gateway.Client.GetAsync($"/daybook/{path}", NamedUser.As(user))).Status);
    }

    [Projection("shelf")]
    private sealed class Shelf : IDocumentProjection<Contents>
    {
        public IEnumerable<string> KeysOf(ProjectedEvent projected) => [projected.Recorded.Stream.Value];

        public Contents? Apply(string key, Contents? document, ProjectedEvent projected) => new(1);
    }
}

using System.Buffers.Text;
using Daybook.AspNetCore;
using Daybook.Projections;
using Daybook.Testing;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;

namespace Daybook.Hosting.Tests.Http;

/// <summary>Everything that runs for a request sees its tenant, and its tokens fit no other. Here each user is a tenant.</summary>
[Integration]
public sealed class TenantRequestTests
{
    private static readonly (string, string) s_north = NamedUser.As("north"), s_south = NamedUser.As("south");

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Services_see_only_the_tenant_however_they_are_injected(bool isWrapped)
    {
        await using var gateway = await StartAsync(isWrapped, api =>
        {
            api.MapGet("/parameter", (IReadModel<Label> labels) => labels.QueryAsync().Select(pair => pair.Key));
            api.MapGet("/arguments", ([AsParameters] PantryArguments given) => given.Labels.QueryAsync().Select(pair => pair.Key));
            api.MapGet("/singleton", (Pantry pantry) => pantry.Documents());
            api.MapGet("/streams", (Pantry pantry) => pantry.Streams());
            api.MapGet("/delegate", context =>
                context.Response.WriteAsJsonAsync(context.RequestServices.GetRequiredService<Pantry>().Documents()));
            api.MapGet("/authorized", (Pantry pantry) => pantry.Documents()).RequireAuthorization();
            api.MapControllers();
        });

        foreach (var path in new[] { "parameter", "arguments", "singleton", "streams", "delegate", "authorized", "controller" })
        {
            var north = await gateway.Client.GetAsync($"/daybook/{path}", s_north, ("X-Tenant-Id", "south"), ("daybook.scope", "south"));
            Assert.Equal((path, 200, """["jar/a","jar/n"]"""), (path, north.Status, north.Body.GetRawText()));
            Assert.Equal("""["jar/a","jar/s"]""", (await gateway.Client.GetAsync($"/daybook/{path}", s_south)).Body.GetRawText());
            Assert.True(north.Response.Headers.CacheControl is { Private: true, NoCache: true });
            Assert.InRange((await gateway.Client.GetAsync($"/daybook/{path}")).Status, 401, 403);
        }
        Assert.Equal(isWrapped ? 4 : null, (gateway.Book as WrappedBook)?.Sent.Count);
    }

    [Fact]
    public async Task Scope_ends_with_the_request_and_parameters_keep_their_tenant()
    {
        var ended = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        (Task<long> Parameter, Task<long> Service)? later = null;
        await using var gateway = await StartAsync(isWrapped: false, api => api.MapGet("/later",
            void (IReadModel<Label> labels, HttpContext http) =>
                later = (CountAsync(labels), CountAsync(http.RequestServices.GetRequiredService<IReadModel<Label>>()))));

        await gateway.Client.GetAsync("/daybook/later", s_north);
        Assert.Equal("4", (await gateway.Client.GetAsync("/plain/all", s_north)).Body.GetRawText()); // on the same connection
        ended.SetResult();

        Assert.Equal(2, await later!.Value.Parameter);
        var error = await Assert.ThrowsAsync<DaybookException>(() => later.Value.Service);
        Assert.Contains("has ended", error.Message, StringComparison.Ordinal);

        async Task<long> CountAsync(IReadModel<Label> labels)
        {
            await ended.Task;
            return await labels.Query().CountAsync();
        }
    }

    [Fact]
    public async Task Code_outside_the_group_gets_no_data_until_it_chooses_a_scope()
    {
        await using var gateway = await StartAsync(isWrapped: false, _ => { });
        var pantry = gateway.Services.GetRequiredService<Pantry>();

        using var http = new HttpClient { BaseAddress = gateway.Address };
        using var outside = await http.GetAsync(new Uri("/outside", UriKind.Relative));
        var refused = Assert.Throws<DaybookException>(pantry.Documents);

        Assert.Equal(500, (int)outside.StatusCode);
        Assert.Contains("book.EnterTenant(name)", refused.Message, StringComparison.Ordinal);
        using var scope = gateway.Book.EnterTenant("north");
        Assert.Equal(["jar/a", "jar/n"], await pantry.Documents().ToListAsync());
    }

    [Fact]
    public async Task Authorization_of_a_user_without_a_tenant_cannot_read_all_tenants()
    {
        await using var gateway = await Gateway.StartAsync(
            options => options.SeparateTenants(_ => null), api => api.MapGet("/list", () => 1).RequireAuthorization(),
            services => AddServices(services, isWrapped: false), book: book => book.AddProjection<Labels, Label>());

        using var http = new HttpClient { BaseAddress = gateway.Address, DefaultRequestHeaders = { { "X-User", "ann" } } };
        using var response = await http.GetAsync(new Uri("/daybook/list", UriKind.Relative));

        Assert.Equal(500, (int)response.StatusCode);
    }

    [Fact]
    public async Task Second_gateway_that_chooses_no_scope_fails_the_start()
    {
        var refused = await Assert.ThrowsAsync<DaybookException>(() => Gateway.StartAsync(
            options => options.SeparateTenants(_ => "north"), outside: app => app.MapDaybook("/plain", options => options.ExposeAll())));

        Assert.Contains("the gateway at '/plain' does not", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Gateway_that_separates_tenants_refuses_a_projection_whose_tables_would_mix_them()
    {
        var refused = await Assert.ThrowsAsync<DaybookException>(() => Gateway.StartAsync(options => options.SeparateTenants(_ => "north"),
            book: book => book.AddProjectionWriter<Labels>((sink, labels) => sink.Writer(labels))));

        Assert.Contains("the tables of Labels would mix them", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Entity_tags_fit_only_their_tenant_and_a_version_fits_all()
    {
        await using var gateway = await StartAsync(isWrapped: false, _ => { });
        var ofCommand = (await gateway.PutAsync("same", 1, null, s_north)).Response.Headers.ETag!.Tag;
        await gateway.PutAsync("same", 1, null, s_south);
        using (gateway.Book.LeaveTenant())
            await gateway.Book.SendAsync(new Put("same", 1), new CommandId(Guid.NewGuid()));
        var ofState = (await gateway.ReadAsync("jar/same", s_north)).Response.Headers.ETag!.Tag;
        var ofNone = (await gateway.Client.GetAsync("/plain/aggregates/jar/same")).Response.Headers.ETag!.Tag;

        Assert.Matches("^\"1-[0-9a-f]{16}\"$", ofNone);
        foreach (var tag in new[] { ofCommand, ofState, ofNone })
        {
            Assert.Equal(200, (await gateway.ReadAsync("jar/same", s_south, ("If-None-Match", tag))).Status);
            Assert.Equal(412, (await gateway.ReadAsync("jar/same", s_south, ("If-Match", tag))).Status);
            Assert.Equal(412, (await gateway.PutAsync("same", 1, null, s_south, ("If-Match", tag))).Status);
            Assert.Equal(tag == ofNone ? 200 : 304, (await gateway.ReadAsync("jar/same", s_north, ("If-None-Match", tag))).Status);
            var plain = await gateway.Client.PostAsync("/plain/commands/Put", """{"jar":"same","amount":1}""", null, ("If-Match", tag));
            Assert.Equal(tag == ofNone ? 200 : 412, plain.Status);
        }
        Assert.Equal(200, (await gateway.PutAsync("same", 1, null, s_north, ("If-Match", ofState))).Status);
        Assert.Equal(200, (await gateway.PutAsync("same", 1, null, s_south, ("If-Match", "\"1\""))).Status);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Cursor_is_encrypted_and_fits_only_its_tenant(bool isWrapped)
    {
        await using var gateway = await StartAsync(isWrapped,
            api => api.MapGet("/page", (IReadModel<Label> labels, string? cursor) => labels.Query().PageAsync(1, cursor)));
        var cursor = (await gateway.Client.GetAsync("/daybook/page", s_north)).Text("next");
        var next = $"/daybook/page?cursor={cursor}";

        Assert.Equal(-1, Base64Url.DecodeFromChars(cursor).AsSpan().IndexOf("jar/a"u8));
        Assert.Contains("jar/n", (await gateway.Client.GetAsync(next, s_north)).Body.GetRawText(), StringComparison.Ordinal);
        Assert.Contains("another tenant", (await gateway.Client.GetAsync(next, s_south)).Problem(400), StringComparison.Ordinal);
    }

    /// <summary>North has the jars a and n, and south has a and s. More routes are outside the group.</summary>
    private static async Task<Gateway> StartAsync(bool isWrapped, Action<RouteGroupBuilder> map)
    {
        var gateway = await Gateway.StartAsync(options => options.SeparateTenants(context => context.User.FindFirst("sub")?.Value), map,
            services => AddServices(services, isWrapped), book: book => book.AddProjection<Labels, Label>(), outside: app =>
            {
                app.MapDaybook("/plain", options => options.ExposeAll().LeaveTenant())
                    .MapGet("/all", (IReadModel<Label> labels) => labels.Query().CountAsync());
                app.MapGet("/outside", (IReadModel<Label> labels) => labels.Query().CountAsync());
            });
        foreach (var (jar, user) in new[] { ("a", s_north), ("n", s_north), ("a", s_south), ("s", s_south) })
            Assert.Equal(200, (await gateway.PutAsync(jar, 1, null, user)).Status);
        var all = gateway.Services.GetRequiredService<IReadModel<Label>>();
        await gateway.Services.GetRequiredService<IDaybook>().WaitUntilSettledAsync(Wait.Limit);
        using (gateway.Book.LeaveTenant())
            Assert.Equal(4, await all.Query().CountAsync());
        return gateway;
    }

    private static void AddServices(IServiceCollection services, bool isWrapped)
    {
        services.AddSingleton<Pantry>().AddSingleton<IAuthorizationHandler, HasTwoJars>();
        services.AddControllers().AddApplicationPart(typeof(PantryController).Assembly);
        if (!isWrapped)
            return;
        var (labels, book) = (FactoryOf<IReadModel<Label>>(), FactoryOf<IDaybook>());
        services.AddTransient<IReadModel<Label>>(provider => new WrappedLabels((IReadModel<Label>)labels(provider)));
        services.AddSingleton<IDaybook>(provider => new WrappedBook((IDaybook)book(provider)));

        Func<IServiceProvider, object> FactoryOf<T>() => services.Last(service => service.ServiceType == typeof(T)).ImplementationFactory!;
    }
}

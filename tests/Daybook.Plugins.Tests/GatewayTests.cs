using Daybook.AspNetCore;
using Daybook.Hosting;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Daybook.Plugins.Tests;

/// <summary>The HTTP gateway serves the commands of plugins, as they come and go.</summary>
public sealed class GatewayTests : IDisposable
{
    private const string Nail = """{"item":"nail","count":2}""";
    private readonly PluginFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Command_of_a_plugin_is_served_from_its_load_to_its_removal()
    {
        await using var app = await StartAsync();
        using var client = new ApiClient(new Uri(app.Urls.Single()));
        var plugins = app.Services.GetRequiredService<IPlugins>();
        Assert.Equal(404, (await SendAsync(client, "Add", Nail)).Status);

        _folder.Write("stock", "1.0", Stock.First);
        await plugins.LoadAsync("stock");
        Assert.Equal("1", (await SendAsync(client, "Add", Nail)).Text("version"));
        Assert.Equal("2", (await SendAsync(client, "Plugin.Add", Nail)).Text("version"));
        Assert.Equal("$.colour: there is no such field.",
            (await SendAsync(client, "Add", """{"item":"nail","count":2,"colour":1}""")).Problem(400));
        Assert.EndsWith("the nearest known name is 'Add'.", (await SendAsync(client, "Ad", Nail)).Problem(404), StringComparison.Ordinal);

        _folder.Write("stock", "2.0", Stock.Second);
        await plugins.LoadAsync("stock");
        Assert.Equal("3", (await SendAsync(client, "Add", Nail)).Text("version"));
        await Wait.UntilAsync(() => plugins.HasLeft(), "the first version has left memory");

        Assert.Equal("4", (await client.PostAsync("/daybook/commands/Add", Nail, "last")).Text("version"));
        await plugins.RemoveAsync("stock");
        Assert.Equal("4", (await client.PostAsync("/daybook/commands/Add", Nail, "last")).Text("version"));
        Assert.Equal(404, (await SendAsync(client, "Add", Nail)).Status);
    }

    [Fact]
    public async Task Text_key_of_a_tenant_is_apart_from_the_same_key_without_one()
    {
        _folder.Write("stock", "1.0", Stock.First);
        await using var app = await StartAsync();
        using var client = new ApiClient(new Uri(app.Urls.Single()));
        await app.Services.GetRequiredService<IPlugins>().LoadAsync("stock");

        Assert.Equal("1", (await client.PostAsync("/daybook/commands/Add", Nail, "key")).Text("version"));
        Assert.Equal("2", (await client.PostAsync("/daybook/commands/Add", Nail, "key", ("X-Tenant-Id", "north"))).Text("version"));
        Assert.Equal("2", (await client.PostAsync("/daybook/commands/Add", Nail, "key", ("X-Tenant-Id", "north"))).Text("version"));
    }

    [Fact]
    public async Task Gateway_that_exposes_other_things_serves_no_plugin()
    {
        _folder.Write("stock", "1.0", Stock.First);
        await using var app = await StartAsync(options => options.Expose<Guest>());
        using var client = new ApiClient(new Uri(app.Urls.Single()));
        Assert.Equal(404, (await SendAsync(client, "Add", Nail)).Status);
    }

    [Theory]
    [InlineData("*", 404)]
    [InlineData("malformed", 400)]
    public async Task Internal_command_is_answered_like_the_retry_of_an_unknown_one(string ifMatch, int status)
    {
        await using var app = await StartAsync();
        using var client = new ApiClient(new Uri(app.Urls.Single()));
        foreach (var name in new[] { nameof(Evict), "Unknown" })
            Assert.Equal(status, (await client.PostAsync($"/daybook/commands/{name}", "{}", "key", ("If-Match", ifMatch))).Status);
    }

    private static Task<Answer> SendAsync(ApiClient client, string command, string json) =>
        client.PostAsync($"/daybook/commands/{command}", json);

    private async Task<WebApplication> StartAsync(Action<DaybookHttpOptions>? configure = null)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Logging.ClearProviders();
        builder.AddDaybook(book => book.UseMemory().AddHandlers(typeof(Evictions)).AddPlugins(_folder.Root));
        var app = builder.Build();
        app.MapDaybook(configure: configure ?? (options => options.ExposeAll())).AllowAnonymous();
        await app.StartAsync();
        return app;
    }

    [InternalCommand]
    internal sealed record Evict(string Guest);

    private static class Evictions
    {
#pragma warning disable CA1859 // a handler must return a Decision
        public static Decision Handle(Evict command, Guest? guest) => Decision.Reject("unused");
#pragma warning restore CA1859
    }
}

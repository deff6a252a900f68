using Daybook.Hosting;
using Daybook.Plugins;
using Daybook.Plugins.Tests;
using Daybook.Postgres;
using Daybook.Servers.Debian;
using Daybook.Servers.Postgres;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Daybook.Orleans.Tests.Postgres;

/// <summary>Replicas on PostgreSQL agree on their plugins, and get the files from the database.</summary>
public sealed class PluginsOnPostgresTests
{
    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task Version_that_a_standby_loads_serves_on_all_replicas_and_after_the_owner_has_left()
    {
        await using var server = await PostgresServer.StartAsync();
        using var older = new PluginFolder();
        using var newer = new PluginFolder();
        older.Write("stock", "1.0", Stock.First);
        newer.Write("stock", "2.0", Stock.Second);
        using var owner = await StartAsync(server, older);
        using var standby = await StartAsync(server, newer);
        Assert.Equal("1.0", VersionOn(standby));
        Assert.IsType<Outcome.Accepted>(await BookOf(standby).AddAsync("nail", 1));

        await standby.Services.GetRequiredService<IPlugins>().LoadAsync("stock");

        Assert.Equal(("2.0", "2.0"), (VersionOn(owner), VersionOn(standby)));
        Assert.IsType<Outcome.Accepted>(await BookOf(owner).AddAsync("nail", 2));
        await owner.StopAsync();
        Assert.IsType<Outcome.Accepted>(await BookOf(standby).AddAsync("nail", 3));
        var events = await BookOf(standby).Streams.ReadAsync(StreamId.For("item", "nail")).Select(each => each.Type).ToArrayAsync();
        Assert.Equal(["stock.added", "stock.counted", "stock.counted"], events);
        await standby.StopAsync();
    }

    private static IDaybook BookOf(IHost replica) => replica.Services.GetRequiredService<IDaybook>();

    private static string VersionOn(IHost replica) => Assert.Single(replica.Services.GetRequiredService<IPlugins>().List).Version;

    private static async Task<IHost> StartAsync(PostgresServer server, PluginFolder plugins)
    {
        var builder = Host.CreateApplicationBuilder();
        builder.Logging.ClearProviders();
        builder.AddDaybook(book => book
            .UsePostgres(server.ConnectionString, options => options with { RequiresFsync = false, LeaseTime = TimeSpan.FromMinutes(1) })
            .OnReplicas().AddPlugins(plugins.Root).Configure(options => options.RequestTimeout = Wait.Limit));
        var replica = builder.Build();
        await replica.StartAsync();
        await replica.Services.GetRequiredService<IBookStatus>().ReadyAsync();
        return replica;
    }
}

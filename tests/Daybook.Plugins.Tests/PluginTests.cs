using System.Text.Json;
using Daybook.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Daybook.Plugins.Tests;

public sealed class PluginTests
{
    [Fact]
    public async Task Plugin_serves_is_upgraded_rolled_back_and_removed_while_the_book_runs()
    {
        using var folder = new PluginFolder();
        folder.Write("stock", "1.0", Stock.First);
        await using var book = await new DaybookBuilder().UseMemory().AddPlugins(folder.Root).OpenAsync();
        var plugins = book.GetPlugins();
        Assert.IsType<Outcome.Accepted>(await book.AddAsync("nail", 2));
        Assert.Equal("""stock.added {"count":2}""", await book.LastOfAsync("nail"));

        folder.Write("stock", "2.0", Stock.Second);
        var loaded = await plugins.LoadAsync("stock");

        Assert.Equal(("2.0", "1.0"), (loaded.Version, loaded.PreviousVersion));
        Assert.IsType<Outcome.Accepted>(await book.AddAsync("nail", 3));
        Assert.Equal("""stock.counted {"count":5}""", await book.LastOfAsync("nail"));
        Assert.Equal("1.0", (await plugins.RollBackAsync("stock")).Version);
        Assert.IsType<Outcome.Accepted>(await book.AddAsync("screw", 1));
        Assert.Equal("""stock.added {"count":1}""", await book.LastOfAsync("screw"));
        await plugins.RemoveAsync("stock");
        Assert.Empty(plugins.List);
        Assert.Equal(
            ErrorCode.UnknownType, (await Assert.ThrowsAsync<DaybookException>(async () => await book.AddAsync("nail", 1))).Code);
    }

    [Fact]
    public async Task Second_creation_event_of_a_plugin_fails_its_command()
    {
        using var folder = new PluginFolder();
        folder.Write("stock", "1.0", Stock.First.Replace("public Item Apply(", "// public Item Apply(", StringComparison.Ordinal));
        await using var book = await new DaybookBuilder().UseMemory().AddPlugins(folder.Root).OpenAsync();
        await book.AddAsync("nail", 2);

        var error = await Assert.ThrowsAsync<DaybookException>(() => book.AddAsync("nail", 3).AsTask());

        Assert.Equal(ErrorCode.HandlerFailed, error.Code);
        Assert.Equal("""stock.added {"count":2}""", await book.LastOfAsync("nail"));
    }

    [Fact]
    public async Task Version_that_has_retired_an_event_ignores_it()
    {
        const string Registers = "book.AddHandlersFrom<Entry>()";
        using var folder = new PluginFolder();
        folder.Write("stock", "1.0", Stock.Second);
        await using var book = await new DaybookBuilder().UseMemory().AddPlugins(folder.Root).OpenAsync();
        await book.AddAsync("nail", 2);

        folder.Write("stock", "2.0", Stock.First);
        await book.GetPlugins().LoadAsync("stock");
        Assert.Contains("Ignore(name)", (await Assert.ThrowsAsync<DaybookException>(() => book.AddAsync("nail", 3).AsTask())).Message,
            StringComparison.Ordinal);
        folder.Write("stock", "2.1", Stock.First.Replace(Registers, Registers + ".Ignore(\"stock.counted\")", StringComparison.Ordinal));
        await book.GetPlugins().LoadAsync("stock");
        Assert.IsType<Outcome.Accepted>(await book.AddAsync("nail", 3));

        folder.Write("stock", "2.2", Stock.First.Replace(Registers, Registers + ".Ignore(\"stock.added\")", StringComparison.Ordinal));
        Assert.Contains("stock.added",
            (await Assert.ThrowsAsync<DaybookException>(() => book.GetPlugins().LoadAsync("stock").AsTask())).Message,
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task Upgrade_under_load_fails_no_command_and_the_old_version_leaves_memory()
    {
        using var folder = new PluginFolder();
        folder.Write("stock", "1.0", Stock.First);
        await using var book = await new DaybookBuilder().UseMemory().AddPlugins(folder.Root)
            .AddProjection<Seen, Seen.Item>().AddProjection<SeenToo, SeenToo.Item>().OpenAsync();
        var plugins = book.GetPlugins();
        using var enough = new CancellationTokenSource();
        var clients = Enumerable.Range(0, 8).Select(client => Task.Run(async () =>
        {
            var sent = 0;
            for (; !enough.IsCancellationRequested; sent++)
                Assert.IsType<Outcome.Accepted>(await book.AddAsync($"item-{client % 2}", 1));
            return sent;
        })).ToArray();

        folder.Write("stock", "2.0", Stock.Second);
        await plugins.LoadAsync("stock");

        Assert.IsType<Outcome.Accepted>(await book.AddAsync("item-0", 0));
        Assert.IsType<Outcome.Accepted>(await book.AddAsync("item-1", 0));
        await enough.CancelAsync();
        var sent = (await Task.WhenAll(clients)).Sum();
        var counted = await Task.WhenAll(Enumerable.Range(0, 2).Select(item => book.LastOfAsync($"item-{item}")));
        Assert.Equal(
            sent, counted.Sum(last => JsonDocument.Parse(last["stock.counted ".Length..]).RootElement.GetProperty("count").GetInt32()));
        await Wait.UntilAsync(() => plugins.HasLeft(), "the first version has left memory");
        Assert.All(book.Projections.Status, projection => Assert.Null(projection.Error));
    }

    [Fact]
    public async Task Host_and_plugin_exchange_objects_of_shared_assemblies()
    {
        using var folder = new PluginFolder();
        folder.Write("greeter", "1", """
            using Daybook.Plugins.Tests;
            namespace Plugin;
            public sealed class Entry : IPlugin { public void Register(IPluginBuilder book) => book.AddHandlers(typeof(Handlers)); }
            public static class Handlers { public static Decision Handle(Greet c, Guest? guest) => Decision.Emit(new Greeted("hello")); }
            """);
        await using var book = await new DaybookBuilder().UseMemory()
            .AddPlugins(folder.Root, o => o.SharedAssemblies.Add(typeof(Greet).Assembly.GetName().Name!)).OpenAsync();

        Assert.IsType<Outcome.Accepted>(await book.SendAsync(new Greet("ann"), new CommandId(Guid.NewGuid())));

        Assert.Equal("hello", (await book.ReadAsync<Guest>("ann")).State?.Last);
    }

    [Fact]
    public async Task Handler_that_hangs_counts_as_failed()
    {
        using var gate = new ManualResetEventSlim();
        AppContext.SetData("daybook.tests.gate", gate);
        using var folder = new PluginFolder();
        const string Hang = """
            private static bool Hang()
            {
                ((System.Threading.ManualResetEventSlim)AppContext.GetData("daybook.tests.gate")!).Wait();
                return true;
            }
            public static Decision
            """;
        folder.Write("stock", "1.0", Stock.First.Replace("c.Count < 0 ?", "c.Count < 0 && Hang() ?", StringComparison.Ordinal)
            .Replace("public static Decision", Hang, StringComparison.Ordinal));
        await using var book = await new DaybookBuilder().UseMemory().Configure(o => o.HandlerTimeout = TimeSpan.FromMilliseconds(200))
            .AddPlugins(folder.Root, o => o.FailuresBeforeQuarantine = 1).OpenAsync();
        var plugins = book.GetPlugins();

        var hung = await Assert.ThrowsAsync<DaybookException>(async () => await book.AddAsync("nail", -1));

        Assert.Contains("did not return", hung.Message, StringComparison.Ordinal);
        Assert.Contains("did not return", Assert.Single(plugins.List).Quarantined["Add"], StringComparison.Ordinal);
        gate.Set();
    }

    [Fact]
    public async Task Handler_that_keeps_failing_is_quarantined_until_it_is_released()
    {
        using var folder = new PluginFolder();
        folder.Write("stock", "1.0", Stock.First);
        await using var book = await new DaybookBuilder().UseMemory().AddPlugins(folder.Root, o => o.FailuresBeforeQuarantine = 2)
            .OpenAsync();
        var plugins = book.GetPlugins();
        for (var i = 0; i < 2; i++)
            Assert.Contains("less than nothing", (await Assert.ThrowsAsync<DaybookException>(
                async () => await book.AddAsync("nail", -1))).Message, StringComparison.Ordinal);

        var refused = await Assert.ThrowsAsync<DaybookException>(async () => await book.AddAsync("nail", 1));

        Assert.Contains("quarantined", refused.Message, StringComparison.Ordinal);
        Assert.Contains("less than nothing", Assert.Single(plugins.List).Quarantined["Add"], StringComparison.Ordinal);
        plugins.Release("stock");
        Assert.IsType<Outcome.Accepted>(await book.AddAsync("nail", 1));
        Assert.Empty(Assert.Single(plugins.List).Quarantined);
    }

    [Fact]
    public async Task Plugin_that_registers_what_it_declares_serves_and_shows_its_capabilities()
    {
        using var folder = new PluginFolder();
        var manifest = PluginFolder.Manifest(
            "stock", ("commands", ["Add"]), ("events", ["stock.added"]), ("capabilities", ["http: prices.example"]));
        folder.Write("stock", manifest, PluginFolder.Compile("stock", Stock.First));
        await using var book = await new DaybookBuilder().UseMemory().AddPlugins(folder.Root).OpenAsync();
        Assert.IsType<Outcome.Accepted>(await book.AddAsync("nail", 2));
        Assert.Equal(["http: prices.example"], Assert.Single(book.GetPlugins().List).Capabilities);
    }

    [Fact]
    public async Task Host_injects_the_plugins_of_its_book()
    {
        using var folder = new PluginFolder();
        folder.Write("stock", "1.0", Stock.First);
        var builder = Host.CreateApplicationBuilder();
        builder.AddDaybook(book => book.UseMemory().AddPlugins(folder.Root));
        using var host = builder.Build();
        await host.StartAsync();
        Assert.IsType<Outcome.Accepted>(await host.Services.GetRequiredService<IDaybook>().AddAsync("nail", 2));
        await host.StopAsync();
    }
}

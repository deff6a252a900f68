using Daybook.Coordination;
using Daybook.Core.Log;
using Daybook.Core.Tests.Upgrading;
using Daybook.Hosting;
using Daybook.Plugins;
using Daybook.Plugins.Tests;
using Daybook.Postgres;
using Daybook.Servers.Debian;
using Daybook.Servers.Postgres;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using static Daybook.Cli.Tests.InProcessTool;

namespace Daybook.Orleans.Tests.Plugins;

/// <summary>No mistake with plugins keeps a book from starting for good.</summary>
public sealed class PluginRepairTests
{
    private const string NoEntry = "public class Other;";

    [SkippableFact(typeof(MissingToolException)), Integration]
    public async Task First_start_with_a_wrong_path_or_a_broken_plugin_records_nothing()
    {
        await using var server = await PostgresServer.StartAsync();
        using var folder = new PluginFolder();
        folder.Write("stock", "1.0", NoEntry);

        Assert.Equal(ErrorCode.UnknownType, (await FailsAsync(server, Path.Combine(folder.Root, "mistyped"))).Code);
        Assert.Contains(folder.Root, (await FailsAsync(server, folder.Root)).Message, StringComparison.Ordinal);

        await RecordAsync(server, 0, "has no record", "show");
        folder.Write("stock", "1.1", Stock.First);
        Assert.Equal("1.1", await RunAsync(server, folder.Root));
    }

    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task Tool_replaces_and_removes_a_broken_or_damaged_record()
    {
        await using var server = await PostgresServer.StartAsync();
        using var folder = new PluginFolder();
        using var other = new PluginFolder();
        folder.Write("stock", "1.0", Stock.First);
        other.Write("stock", "6.6", NoEntry);
        await RunAsync(server, folder.Root, () => RecordAsync(server, 2, "is in use", "remove", "--yes"));
        await using var stored = await Store(new DaybookBuilder(), server).Setup.OpenStoresAsync(default);
        var untried = await AgreedPlugins.UploadAsync(
            stored with { Id = (await stored.ReadIdAsync(default))!.Value }, PluginPackage.AllIn(other.Root, new()), default);

        await BreakAsync(untried.ToBytes());
        await RecordAsync(server, 2, "has no type", "replace", other.Root, "--yes");
        await RecordAsync(server, 2, "no plugins in", "replace", Path.Combine(other.Root, "stock"), "--yes");
        await RecordAsync(server, 0, "6.6", "show");
        other.Write("stock", "2.0", Stock.First);
        await RecordAsync(server, 0, "stock 2.0", "replace", other.Root, "--yes");
        Assert.Equal("2.0", await RunAsync(server, folder.Root));

        await BreakAsync(new AgreedPlugins([new("stock", "1.0", 123456)]).ToBytes());
        await BreakAsync("{ damaged"u8.ToArray());
        await RecordAsync(server, 2, "plugins record remove", "show");
        await RecordAsync(server, 0, "Removed.", "remove", "--yes");
        Assert.Equal("1.0", await RunAsync(server, folder.Root));

        async Task BreakAsync(byte[] record)
        {
            await stored.WritePluginsAsync(record, (await stored.ReadPluginsAsync(default))!.Version, default);
            Assert.Contains("daybook plugins record remove", (await FailsAsync(server, folder.Root)).Message, StringComparison.Ordinal);
        }
    }

    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task Old_book_migrates_only_once_the_tool_has_replaced_plugins_that_are_refused()
    {
        await using var server = await PostgresServer.StartAsync();
        using var folder = new PluginFolder();
        var withId = Stock.First.Replace(
            "public static Item Create", "public string? Id { get; init; } public static Item Create", StringComparison.Ordinal);
        folder.Write("stock", "1.0", withId);
        await RunAsync(server, folder.Root);
        await using var stored = await Store(new DaybookBuilder(), server).Setup.OpenStoresAsync(default);
        var rules = (await stored.Coordinator.ReadAsync("features/rules"))!;
        await stored.Coordinator.DeleteAsync(rules.Key, rules.Version);
        await OldLevels.LowerAsync(stored.Coordinator, BookLevels.V04);
        folder.Write("stock", "2.0", $"[assembly: DaybookEdition(1)] {withId}");

        await ExpectRefusedAsync("Id is set to the aggregate's key");
        var outdated = PluginPackage.AllIn(Checkout.PathOf("tests", "Releases", "0.6.0", "outdated-plugin"), new());
        var record = await AgreedPlugins.UploadAsync(stored with { Id = (await stored.ReadIdAsync(default))!.Value }, outdated, default);
        await record.WriteAsync(stored, (await stored.ReadPluginsAsync(default))!.Version, default);
        await ExpectRefusedAsync("no longer has");
        await RecordAsync(server, 0, "stock 2.0", "replace", folder.Root, "--yes");
        Assert.Equal(BookLevels.V04, await StoredBook.ReadLevelAsync(stored.Coordinator, default));

        Assert.Equal("2.0", await RunAsync(server, folder.Root));
        Assert.Equal(BookLevels.V06, await StoredBook.ReadLevelAsync(stored.Coordinator, default));
        Assert.Null(await BookMigration.ReadPendingAsync(stored.Coordinator, default));

        async Task ExpectRefusedAsync(string reason)
        {
            var message = (await FailsAsync(server, folder.Root)).Message;
            Assert.Contains(reason, message, StringComparison.Ordinal);
            Assert.Contains("daybook plugins record replace", message, StringComparison.Ordinal);
            Assert.Equal(BookLevels.V04, await StoredBook.ReadLevelAsync(stored.Coordinator, default));
        }
    }

    private static async Task RecordAsync(PostgresServer server, int code, string text, params string[] words)
    {
        var result = await ToolAsync(["plugins", "record", .. words, "--book", $"{server.ConnectionString};RequiresFsync=false"]);
        Assert.True(result.Code == code && result.Output.Contains(text, StringComparison.Ordinal), $"{result}");
    }

    private static DaybookBuilder Store(DaybookBuilder book, PostgresServer server) =>
        book.UsePostgres(server.ConnectionString, options => options with { RequiresFsync = false, LeaseTime = Wait.Limit });

    private static Task<DaybookException> FailsAsync(PostgresServer server, string folder) =>
        Assert.ThrowsAsync<DaybookException>(() => RunAsync(server, folder));

    /// <summary>Runs a replica for one command, and returns the version of its plugin.</summary>
    private static async Task<string> RunAsync(PostgresServer server, string folder, Func<Task>? meanwhile = null)
    {
        var builder = Host.CreateApplicationBuilder();
        builder.Logging.ClearProviders();
        builder.AddDaybook(book => Store(book, server).OnReplicas().AddPlugins(folder).Configure(o => o.RequestTimeout = Wait.Limit));
        using var host = builder.Build();
        await host.StartAsync();
        try
        {
            await host.Services.GetRequiredService<IBookStatus>().ReadyAsync();
            Assert.IsType<Outcome.Accepted>(await host.Services.GetRequiredService<IDaybook>().AddAsync("nail", 1));
            await (meanwhile?.Invoke() ?? Task.CompletedTask);
            return Assert.Single(host.Services.GetRequiredService<IPlugins>().List).Version;
        }
        finally
        {
            await host.StopAsync();
        }
    }
}

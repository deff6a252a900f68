using System.Text.Json;
using Daybook.Cli.Tests;
using Daybook.Coordination;
using Daybook.Embedded;
using Daybook.Embedded.Coordination;
using Daybook.Postgres;
using Daybook.Postgres.Coordination;
using Daybook.Servers.Debian;
using Daybook.Servers.Postgres;
using Microsoft.Playwright;
using Npgsql;
using static Microsoft.Playwright.Assertions;

namespace Daybook.Dashboard.Tests;

/// <summary>An operator sees and raises the level of a book, with the tool and on the page.</summary>
public sealed class UpgradeTests(SharedBrowser shared) : IClassFixture<SharedBrowser>, IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Tool_finalizes_a_closed_folder_and_the_next_start_raises_its_journals()
    {
        await (await StartAtOldLevelAsync()).DisposeAsync();
        Assert.Contains("ok     level: The book is at level 0.6.0", await RunAsync(0, "doctor"), StringComparison.Ordinal);
        Assert.Contains("still roll Daybook back", await RunAsync(0, "upgrade", "status"), StringComparison.Ordinal);

        Assert.Contains("now at level 0.7.0", await RunAsync(0, "upgrade", "finalize"), StringComparison.Ordinal);

        Assert.Contains("Nothing was changed", await RunAsync(0, "upgrade", "finalize"), StringComparison.Ordinal);
        Assert.Contains("journals: 0 of 4 partitions done", await RunAsync(0, "upgrade", "status"), StringComparison.Ordinal);
        Assert.DoesNotContain("level:", await RunAsync(0, "doctor"), StringComparison.Ordinal);
        await using var shop = await RunningShop.StartAsync(configure: book => book.UseEmbedded(_folder.Path));
        await Wait.UntilAsync(async () => (await shop.Book.Admin.GetUpgradeStatusAsync()).PendingSteps is [], "the journals are raised");

        Task<string> RunAsync(int code, params string[] words) => ToolAsync(code, [.. words, "--book", _folder.Path]);
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task Repair_keeps_the_level_when_the_records_are_lost_or_older_than_the_finalization(bool areLost)
    {
        await using (var shop = await StartAtOldLevelAsync())
        {
            File.Copy(_folder["coordination/records"], _folder["older"]);
            await shop.Book.Admin.FinalizeUpgradeAsync();
        }
        await using (var shop = await RunningShop.StartAsync(configure: book => book.UseEmbedded(_folder.Path)))
        {
            await Wait.UntilAsync(async () => (await shop.Book.Admin.GetUpgradeStatusAsync()).PendingSteps is [], "all are raised");
            for (var i = 0; i < 10; i++)
                await shop.SendAsync(new Order("ink", 1));
        }
        if (areLost)
            Directory.Delete(_folder["coordination"], recursive: true);
        else
            File.Copy(_folder["older"], _folder["coordination/records"], overwrite: true);

        await ToolAsync(0, "repair", "--apply", "--book", _folder.Path);

        Assert.Equal("0.7.0", await LevelAsync(_folder.Path));
    }

    [Fact]
    public async Task Tool_finalizes_a_running_folder_through_its_node_if_the_user_may_act()
    {
        await using var shop = await StartAtOldLevelAsync();
        Assert.Contains("http://HOST:PORT", await ToolAsync(2, "upgrade", "finalize", "--book", _folder.Path), StringComparison.Ordinal);
        await ToolAsync(2, "upgrade", "finalize", "--book", $"{shop.Address}");
        Assert.Equal("0.6.0", await LevelAsync($"{shop.Address}"));

        await ToolAsync(0, "upgrade", "finalize", "--book", $"{shop.Address}", "--token", "ada");

        Assert.Equal("0.7.0", await LevelAsync($"{shop.Address}"));
        Assert.Contains("\"finalize\"", Assert.Single(await shop.ActionsAsync()), StringComparison.Ordinal);
    }

    [SkippableFact(typeof(MissingToolException)), Integration]
    public async Task Session_of_an_older_release_in_PostgreSQL_prevents_finalizing_until_it_expires()
    {
        await using var server = await PostgresServer.StartAsync(new() { Fsync = true });
        var database = server.ConnectionString;
        await using (var records = await PostgresCoordinator.OpenAsync(new PostgresOptions { ConnectionString = database }))
            await CreateAtOldLevelAsync(records);
        await using var shop = await RunningShop.StartAsync(configure: book => book.UsePostgres(database));
        await using var source = NpgsqlDataSource.Create(database);
        await ExecuteAsync("insert into daybook_store.sessions values (gen_random_uuid(), 1, 'process 7 on old-host', '1 hour', now())");

        Assert.Contains("old-host", await ToolAsync(2, "upgrade", "finalize", "--book", database), StringComparison.Ordinal);
        Assert.Contains("old-host", await ToolAsync(0, "upgrade", "status", "--book", database), StringComparison.Ordinal);
        await ExecuteAsync("update daybook_store.sessions set renewed_at = now() - interval '2 hours' where holder like '%old-host'");
        await ToolAsync(0, "upgrade", "finalize", "--book", database);

        await Wait.UntilAsync(
            async () => await shop.Book.Admin.GetUpgradeStatusAsync() is { IsFinalized: true, PendingSteps: [] }, "the owner notices");
        await ExecuteAsync("update daybook_store.sessions set renewed_at = now() where holder like '%old-host'");
        Assert.Contains("an older release is running", await ToolAsync(1, "doctor", "--book", database), StringComparison.Ordinal);

        async Task ExecuteAsync(string sql)
        {
            await using var command = source.CreateCommand(sql);
            Assert.Equal(1, await command.ExecuteNonQueryAsync());
        }
    }

    [SkippableFact(typeof(MissingToolException)), Integration]
    public async Task Page_shows_the_level_and_finalizes_after_a_confirmation()
    {
        var browser = await shared.BlankAsync();
        await using var shop = await StartAtOldLevelAsync();
        var level = (await browser.OpenAsync(shop.Address, user: "ada")).GetByRole(AriaRole.Region, new() { Name = "Level" });
        await Expect(level).ToContainTextAsync("The book is at level 0.6.0");

        await level.GetByRole(AriaRole.Button, new() { Name = "Finalize" }).ClickAsync();
        Assert.False((await shop.Book.Admin.GetUpgradeStatusAsync()).IsFinalized);
        await level.Page.GetByRole(AriaRole.Dialog).GetByRole(AriaRole.Button, new() { Name = "Finalize" }).ClickAsync();

        await Expect(level).ToContainTextAsync("The book is at level 0.7.0, the newest");
        await Expect(level.GetByRole(AriaRole.Button)).ToHaveCountAsync(0);
        Assert.Empty(browser.Complaints);
    }

    private static async Task<string> ToolAsync(int code, params string[] words)
    {
        var (found, output) = await InProcessTool.ToolAsync(words);
        Assert.True(found == code, $"It ended with {found}: {output}");
        return output;
    }

    private static async Task<string?> LevelAsync(string place) =>
        JsonElement.Parse(await ToolAsync(0, "upgrade", "status", "--json", "--book", place)).GetProperty("level").GetString();

    /// <summary>Writes the record with which 0.6.0 begins a book.</summary>
    private static async Task CreateAtOldLevelAsync(ICoordinator records) =>
        await records.CreateAsync("book/naming", """{"format":2,"naming":"Exact","mixed":false,"level":"0.6.0"}"""u8.ToArray());

    private async Task<RunningShop> StartAtOldLevelAsync()
    {
        await using (var records = await LocalCoordinator.OpenAsync(_folder["coordination"]))
            await CreateAtOldLevelAsync(records);
        return await RunningShop.StartWithOperatorAsync(book => book.UseEmbedded(_folder.Path));
    }
}

using System.Text.Json;
using Daybook.Embedded;
using Daybook.Embedded.Coordination;
using Daybook.Embedded.Store;
using Daybook.Servers;
using Daybook.Tiering;

namespace Daybook.Cli.Tests;

[Slow]
public sealed class FolderCommandsTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Book_that_is_whole_is_reported_as_such()
    {
        await FillAsync(100);
        var (code, output, _) = await ToolAsync("doctor", "--book", _folder["book"]);
        Assert.Equal(0, code);
        Assert.Contains("belong together", output, StringComparison.Ordinal);
        var checks = JsonDocument.Parse((await ToolAsync("doctor", "--book", _folder["book"], "--json")).Output).RootElement;
        Assert.Equal(["ledgers and records", "disk"], checks.EnumerateArray().Select(each => each.GetProperty("check").GetString()));
        Assert.All(checks.EnumerateArray(), each => Assert.True(each.GetProperty("isSound").GetBoolean()));
    }

    [Fact]
    public async Task Removed_records_are_put_together_from_the_ledgers_alone()
    {
        await FillAsync(100);
        await FillAsync(100);
        Directory.Delete(_folder["book/coordination"], recursive: true);
        var examined = await ToolAsync("doctor", "--book", _folder["book"]);
        Assert.Equal(1, examined.Code);
        Assert.Contains("holds records, and no manifest names it", examined.Output, StringComparison.Ordinal);
        Assert.DoesNotContain("run 'daybook doctor", examined.Output, StringComparison.Ordinal);
        var (code, output, _) = await ToolAsync("repair", "--book", _folder["book"]);
        Assert.Equal(1, code);
        Assert.Matches("'journals/0': [0-9]+ records \\(offset 0 to [0-9]+\\) in 2 ledgers", output);
        Assert.Contains("Nothing would be lost.", output, StringComparison.Ordinal);
        Assert.Contains("--apply", output, StringComparison.Ordinal);
        Assert.False(Directory.Exists(_folder["book/coordination"]));
        Assert.Equal(0, (await ToolAsync("repair", "--book", _folder["book"], "--apply")).Code);
        await ExpectSumAsync(200);
    }

    [Fact]
    public async Task Older_records_are_brought_up_to_the_ledgers()
    {
        await FillAsync(100);
        File.Copy(_folder["book/coordination/records"], _folder["older"]);
        await FillAsync(50);
        File.Copy(_folder["older"], _folder["book/coordination/records"], overwrite: true);
        await Assert.ThrowsAsync<DaybookException>(async () => await OpenAsync());
        Assert.Equal(0, (await ToolAsync("repair", "--book", _folder["book"], "--apply")).Code);
        await ExpectSumAsync(150);
    }

    [Fact]
    public async Task Partition_without_records_is_reported_as_such()
    {
        await FillAsync(0);
        await using (var book = await OpenAsync())
            await book.SendAsync(new Count("c0", 1), new CommandId(Guid.NewGuid()));
        Directory.Delete(_folder["book/coordination"], recursive: true);
        var (_, output, _) = await ToolAsync("doctor", "--book", _folder["book"]);
        Assert.Contains(": no records.", output, StringComparison.Ordinal);
        Assert.Contains(": 1 record (offset 0) in 1 ledger (", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Failure_is_distinguished_from_a_mismatch()
    {
        await using var book = await OpenAsync();
        var (code, _, error) = await ToolAsync("doctor", "--book", _folder["book"]);
        Assert.Equal(2, code);
        Assert.Contains("open in this process", error, StringComparison.Ordinal);
    }

    [Fact, Soak]
    public async Task Measuring_leaves_the_book_as_it_was()
    {
        await FillAsync(10);
        var (code, output, error) = await ToolAsync("bench", "--book", _folder["book"], "--json");
        Assert.True(code == 0, error);
        var measures = JsonDocument.Parse(output).RootElement.EnumerateArray().ToArray();
        Assert.Equal(["ms", "ms", "per second"], measures.Select(each => each.GetProperty("unit").GetString()));
        Assert.All(measures, each => Assert.True(each.GetProperty("value").GetDouble() > 0));
        Assert.Equal(0, (await ToolAsync("doctor", "--book", _folder["book"])).Code);
        await ExpectSumAsync(10);
    }

    [Theory]
    [InlineData("doctor")]
    [InlineData("doctor", "--book")]
    [InlineData("repair", "--book", "x", "--aply")]
    public async Task Words_that_are_not_understood_are_refused(params string[] words) => Assert.Equal(2, (await ToolAsync(words)).Code);

    [Fact]
    public async Task Folder_without_a_book_is_an_error_and_stays_empty()
    {
        var (code, _, error) = await ToolAsync("doctor", "--book", _folder["nothing"]);
        Assert.Equal(2, code);
        Assert.Contains("has no ledgers", error, StringComparison.Ordinal);
        Assert.False(Directory.Exists(_folder["nothing"]));
    }

    [Fact]
    public async Task Book_whose_ledgers_moved_is_examined_and_exported_with_its_under_store()
    {
        await FillAsync(1100);
        await using (var ledgers = await EmbeddedLedgerStore.OpenAsync(_folder["book/ledgers"]))
        await using (var coordinator = await LocalCoordinator.OpenAsync(_folder["book/coordination"]))
        {
            var tiers = new TieredLedgerStore(ledgers, coordinator, new TieringOptions { UnderStore = Under.Folder(_folder["under"]) });
            await foreach (var ledger in ledgers.ListAsync())
            {
                await tiers.Offload.CopyAsync(ledger, default);
                await tiers.Offload.DropAsync(ledger, default);
            }
        }
        foreach (var command in new[] { "doctor", "repair", "export" })
        {
            var refused = await ToolAsync(command, "--book", _folder["book"]);
            Assert.Equal(2, refused.Code);
            Assert.Contains("--under PLACE", refused.Error, StringComparison.Ordinal);
        }
        Assert.Equal(0, (await ToolAsync("doctor", "--book", _folder["book"], "--under", _folder["under"])).Code);
        var (code, output, _) = await ToolAsync("export", "--book", _folder["book"], "--under", _folder["under"]);
        Assert.Equal(0, code);
        Assert.Equal(1100, output.Split('\n', StringSplitOptions.RemoveEmptyEntries).Length);
    }

    private static async Task<(int Code, string Output, string Error)> ToolAsync(params string[] words)
    {
        using var output = new StringWriter();
        using var error = new StringWriter();
        var code = await DaybookTool.RunAsync(words, _ => null, output, error);
        return (code, output.ToString(), error.ToString());
    }

    private ValueTask<Book> OpenAsync() => new DaybookBuilder()
        .UseEmbedded(_folder["book"]).AddTestHandlers().Configure(o => o.Partitions = 2).OpenAsync();

    private async Task FillAsync(int count)
    {
        await using var book = await OpenAsync();
        for (var i = 0; i < count; i++)
            Assert.IsType<Outcome.Accepted>(await book.SendAsync(new Count($"c{i % 10}", 1), new CommandId(Guid.NewGuid())));
    }

    private async Task ExpectSumAsync(long sum)
    {
        await using var book = await OpenAsync();
        var found = 0L;
        for (var i = 0; i < 10; i++)
            found += (await book.ReadAsync<Counter>($"c{i}")).State!.Sum;
        Assert.Equal(sum, found);
    }
}

using System.Diagnostics;
using Daybook.Embedded;
using Daybook.Servers;
using static Daybook.Cli.Tests.InProcessTool;

namespace Daybook.Cli.Tests;

public sealed class RepartitionCommandTests : IDisposable
{
    private const int Streams = 100;
    private const int Each = 400;

    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact, Soak]
    public async Task Book_whose_repartitioning_is_killed_again_and_again_is_whole_in_the_end()
    {
        await FillAsync();
        var isDone = false;
        for (var lines = 1; lines <= 3 && !isDone; lines++)
            isDone = await RunUntilKilledAsync(lines);
        if (!isDone)
            Assert.Contains("with Partitions set to 3", (await ToolAsync(Words(3))).Output, StringComparison.Ordinal);
        await using (var book = await Book("new", 3).OpenAsync())
        {
            for (var i = 0; i < Streams; i++)
                Assert.Equal(Each, await book.Streams.ReadAsync(StreamId.For("counter", $"c{i}")).CountAsync());
        }
        Assert.Contains("goes on there", (await ToolAsync(Words(5))).Output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("already has 2 partitions", 2)]
    [InlineData("must be between 1 and 4096", 0)]
    public async Task Repartitioning_into_as_many_or_no_partitions_is_refused(string why, int partitions)
    {
        await using (await Book("book", 2).OpenAsync())
        {
        }
        var (code, output) = await ToolAsync(Words(partitions));
        Assert.Equal(2, code);
        Assert.Contains(why, output, StringComparison.Ordinal);
        Assert.False(Directory.Exists(_folder["new"]));
    }

    [Fact]
    public async Task Rule_is_changed_by_repartitioning_and_kept_by_export_and_import()
    {
        const string Rule = "prefix : of counter";
        var streams = Enumerable.Range(0, 20).Select(i => new StreamId($"counter/7:{i}")).ToList();
        await using (var book = await Book("book", 2).OpenAsync())
        {
            foreach (var stream in streams)
                await book.Streams.AppendAsync(stream, ExpectedVersion.Any, new EventData[] { new("t", default) }, new(Guid.NewGuid()));
        }
        string[] words = ["repartition", "--book", _folder["book"], "--to", _folder["new"]];

        Assert.Contains("Specify --partitions, --placement or both", (await ToolAsync(words)).Output, StringComparison.Ordinal);
        Assert.Contains("is not a placement rule", (await ToolAsync([.. words, "--placement", "x"])).Output, StringComparison.Ordinal);
        Assert.Contains($"Parse(\"{Rule}\")", (await ToolAsync([.. words, "--placement", Rule])).Output, StringComparison.Ordinal);
        await ToolAsync("export", "--book", _folder["new"], "--to", _folder["export"]);
        Assert.Equal(0, (await ToolAsync("import", "jsonl", "--from", _folder["export"], "--book", _folder["imported"])).Code);

        await using var imported = await Book("imported", 2).UsePlacement(PlacementRule.Parse(Rule)).OpenAsync();
        Assert.Equal(streams.Count, await imported.Streams.ReadAllAsync(filter: new EventFilter { Group = "7" }).CountAsync());
    }

    [Fact]
    public async Task Rule_that_matches_no_stream_needs_a_flag()
    {
        await (await Book("book", 2).OpenAsync()).DisposeAsync();
        string[] words = [.. Words(2), "--placement", "prefix : of walet"];

        var (code, output) = await ToolAsync(words);

        Assert.Equal((2, false), (code, Directory.Exists(_folder["new"])));
        Assert.Contains("'walet'", output, StringComparison.Ordinal);
        Assert.Equal(0, (await ToolAsync([.. words, "--allow-unmatched"])).Code);
    }

    /// <summary>Runs the tool in a process that is killed after some lines.</summary>
    /// <returns>Whether it was faster.</returns>
    private async Task<bool> RunUntilKilledAsync(int lines)
    {
        using var process = Process.Start(
            new ProcessStartInfo("dotnet", [typeof(DaybookTool).Assembly.Location, .. Words(3)]) { RedirectStandardOutput = true })!;
        for (var line = 0; line < lines; line++)
        {
            var read = await process.StandardOutput.ReadLineAsync();
            Assert.NotNull(read);
            if (read.StartsWith("The book has moved", StringComparison.Ordinal))
                break; // the only line when the run before had left just the last step
        }
        process.Kill();
        await process.WaitForExitAsync();
        // The kill may come between its last write and its exit. A book that is not finished refuses to open.
        return process.ExitCode == 0
            || await Record.ExceptionAsync(async () => await (await Book("new", 3).OpenAsync()).DisposeAsync()) is null;
    }

    private string[] Words(int partitions) =>
        ["repartition", "--book", _folder["book"], "--to", _folder["new"], "--partitions", $"{partitions}"];

    private DaybookBuilder Book(string name, int partitions) => new DaybookBuilder().UseEmbedded(_folder[name])
        .Configure(o => o.Partitions = partitions);

    private async Task FillAsync()
    {
        var data = new EventData("counted", new byte[100]);
        await using var book = await Book("book", 2).OpenAsync();
        for (var i = 0; i < Each; i++)
        {
            var appended = Enumerable.Range(0, Streams).Select(stream => book.Streams.AppendAsync(
                StreamId.For("counter", $"c{stream}"), ExpectedVersion.Any, new[] { data }, new CommandId(Guid.NewGuid())).AsTask());
            Assert.All(await Task.WhenAll(appended), outcome => Assert.IsType<Outcome.Accepted>(outcome));
        }
    }
}

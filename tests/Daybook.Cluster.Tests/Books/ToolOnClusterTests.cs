using System.Text.Json;
using Daybook.BookKeeper;
using Daybook.Cli;
using Daybook.Servers.BookKeeper;
using Daybook.Servers.Debian;

namespace Daybook.Cluster.Tests.Books;

/// <summary>The tool looks at a book on a cluster while a process owns it, and takes nothing over.</summary>
[Integration]
public sealed class ToolOnClusterTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task F1_tool_shows_exports_and_backs_up_a_book_that_is_in_use()
    {
        await using var cluster = await BookieCluster.StartAsync(3);
        await using var book = await new DaybookBuilder().AddHandlers(typeof(PurseHandlers)).Configure(options => options.Partitions = 4)
            .UseBookKeeper(cluster.ConnectString).OpenAsync();
        var load = new PassingLoad(seed: 20_261_222);
        await load.SendAsync(book, 200);
        var leases = JsonDocument.Parse(await ToolAsync("leases", "list", "--book", cluster.Place,
            "--json")).RootElement.EnumerateArray().ToArray();
        Assert.All(leases, lease =>
            Assert.Contains($"{Environment.ProcessId}", lease.GetProperty("owner").GetString(), StringComparison.Ordinal));
        Assert.All(JsonDocument.Parse(await ToolAsync("bench", "--book", cluster.Place,
            "--json")).RootElement.EnumerateArray(), measure => Assert.True(measure.GetProperty("value").GetDouble() > 0));
        var status = JsonDocument.Parse(await ToolAsync("status", "--book", cluster.Place,
            "--json")).RootElement.EnumerateArray().ToArray();
        Assert.Equal(4, status.Length);
        Assert.All(status, partition =>
            Assert.Contains($"{Environment.ProcessId}", partition.GetProperty("owner").GetString(), StringComparison.Ordinal));
        Assert.Equal(400, (await ToolAsync("export", "--book",
            cluster.Place)).Split('\n', StringSplitOptions.RemoveEmptyEntries).Length);
        Assert.Contains("is complete", await ToolAsync("backup", "--book", cluster.Place, "--to", _folder["backups"]),
            StringComparison.Ordinal);
        await ToolAsync("restore", "--from", _folder["backups"], "--book", _folder["laptop"]);
        Assert.Equal(400, (await ToolAsync("export", "--book",
            _folder["laptop"])).Split('\n', StringSplitOptions.RemoveEmptyEntries).Length);
        await load.SendAsync(book, 200);
        await load.ExpectOnceAsync(book);
        var ledgers = JsonDocument.Parse(await ToolAsync("ledgers", "list", "--book", cluster.Place,
            "--json")).RootElement.EnumerateArray().ToArray();
        var fragments = JsonDocument.Parse(await ToolAsync("ledgers", "show", $"{ledgers[0].GetProperty("ledger")}", "--book",
            cluster.Place, "--json")).RootElement.EnumerateArray();
        Assert.All(ledgers.Concat(fragments),
            each => Assert.Equal((3, 0), (each.GetProperty("bookies").GetArrayLength(), each.GetProperty("gone").GetArrayLength())));
    }

    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task Tail_follows_the_events_of_a_book_that_is_in_use()
    {
        await using var cluster = await BookieCluster.StartAsync(3);
        await using var book = await new DaybookBuilder().AddHandlers(typeof(PurseHandlers)).Configure(options => options.Partitions = 4)
            .UseBookKeeper(cluster.ConnectString, root: "/shop").OpenAsync();
        var load = new PassingLoad(seed: 20_261_223);
        await load.SendAsync(book, 10);
        // The last partition of a transaction may show its event a moment after the answer.
        await Wait.UntilAsync(async () => (await ToolAsync("events", "find", "--book", $"{cluster.Place}/shop")).Count('\n') == 20,
            "all events can be read");
        using var stop = new CancellationTokenSource();
        using var output = new LineWriter();
        var tail = DaybookTool.RunAsync(
            ["events", "tail", "--follow", "--last", "5", "--book", $"{cluster.Place}/shop"], _ => null, output,
            output, cancellationToken: stop.Token);
        await Wait.UntilAsync(() => output.Lines == 5, "the last five events were shown");
        await load.SendAsync(book, 10);
        await Wait.UntilAsync(() => output.Lines == 25, "the new events followed");
        await stop.CancelAsync();
        Assert.Equal(130, await tail);
    }

    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task Doctor_names_what_a_cluster_lacks()
    {
        await using var cluster = await BookieCluster.StartAsync(3);
        var sound = await ToolAsync("doctor", "--book", cluster.Place);
        Assert.Equal(4, sound.Split('\n').Count(line => line.StartsWith("ok ", StringComparison.Ordinal)));
        await cluster.Bookies[0].StopAsync();
        using var output = new StringWriter();
        Assert.Equal(1, await DaybookTool.RunAsync(["doctor", "--book", cluster.Place], _ => null, output, output));
        Assert.Contains("wrong  bookies: 2 of 2 take writes; a book needs 3", output.ToString(), StringComparison.Ordinal);
    }

    public void Dispose() => _folder.Dispose();

    /// <summary>Counts lines that another thread writes.</summary>
    private sealed class LineWriter : StringWriter
    {
        private int _lines;

        public int Lines => Volatile.Read(ref _lines);

        public override Task WriteLineAsync(string? value)
        {
            Interlocked.Increment(ref _lines);
            return Task.CompletedTask;
        }
    }

    private static async Task<string> ToolAsync(params string[] words)
    {
        using var output = new StringWriter();
        var code = await DaybookTool.RunAsync(words, _ => null, output, output);
        Assert.True(code == 0, output.ToString());
        return output.ToString();
    }
}

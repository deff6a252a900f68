using Daybook.Embedded;
using Daybook.Servers;
using Daybook.Servers.Debian;
using Daybook.Servers.Processes;

namespace Daybook.Cli.Tests;

/// <summary>The tool with and without a terminal.</summary>
[Integration]
public sealed class ProgressBarTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task Bar_with_rate_and_time_left_is_shown_on_a_terminal_alone()
    {
        await DebianTool.RequireAsync("script", "bsdutils");
        await using (var book = await new DaybookBuilder().UseEmbedded(_folder["book"]).Configure(o => o.Partitions = 2).OpenAsync())
            await book.Streams.AppendAsync(StreamId.For("counter", "c"), ExpectedVersion.Any,
                new[] { new EventData("counted", new byte[100]) }, new CommandId(Guid.NewGuid()));
        var verify = $"dotnet {typeof(DaybookTool).Assembly.Location} verify --book {_folder["book"]}";

        var seen = await Tool.RunAsync("script",
            ["--quiet", "--return", "--command", $"stty columns 120; TERM=xterm-256color {verify}", "/dev/null"]);
        var piped = await Tool.RunAsync("sh", ["-c", $"{verify} 2>&1"]);

        Assert.Contains("entries/s", seen.Output, StringComparison.Ordinal);
        Assert.Contains("All checksums match.", seen.Output, StringComparison.Ordinal);
        Assert.Equal("All checksums match.", piped.Output.Trim());
    }
}

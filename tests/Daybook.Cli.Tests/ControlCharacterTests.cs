using Daybook.Embedded;
using Daybook.Servers;

namespace Daybook.Cli.Tests;

public sealed class ControlCharacterTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Text_of_users_is_printed_escaped()
    {
        await using (var book = await new DaybookBuilder().UseEmbedded(_folder.Path).Configure(o => o.Partitions = 1).OpenAsync())
        {
            EventData[] events = [new("noted\e]0;title\a", "{\"text\":\"\u009B2J\"\r}"u8.ToArray())];
            await book.Streams.AppendAsync(new StreamId("note/1"), ExpectedVersion.Any, events, CommandId.From("test", "1"));
        }
        string[][] lines = [["streams", "read", "note/1", "--book", _folder.Path], ["export", "--book", _folder.Path], ["no\e[2J"]];
        foreach (var words in lines)
        {
            var (_, output) = await InProcessTool.ToolAsync(words);
            Assert.Contains(@"\u001B", output, StringComparison.Ordinal);
            Assert.DoesNotContain(output.ReplaceLineEndings(""), char.IsControl);
            if (words[0] == "export")
                Assert.Equal("\u009B2J", System.Text.Json.JsonElement.Parse(output).GetProperty("data").GetProperty("text").GetString());
        }
    }
}

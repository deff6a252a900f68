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

    [Theory]
    [InlineData("no\nline")]
    [InlineData("streams", "list", "no\nline")]
    [InlineData("streams", "read", "no\nline")]
    [InlineData("dead-letters", "list", "no\nline")]
    [InlineData("transactions", "show", "no\nline")]
    [InlineData("reactions", "retire", "no\nline")]
    [InlineData("verify", "--from", "no\nline")]
    [InlineData("import", "jsonl", "--from", "no\nline")]
    [InlineData("outcome", "1", "--source", "test")]
    public async Task Line_break_of_a_user_does_not_start_a_line(params string[] words)
    {
        await using (var book = await new DaybookBuilder().UseEmbedded(_folder.Path).AddHandlers(typeof(Quoting)).OpenAsync())
            await book.SendAsync(new Quote("1", "no\r\nline\t\e[31m"), CommandId.From("test", "1"));

        var (_, output) = await InProcessTool.ToolAsync([.. words, "--book", _folder.Path]);

        Assert.Contains("U+000A", output.Replace(@"\u", "U+", StringComparison.Ordinal), StringComparison.Ordinal);
        Assert.DoesNotContain("\nline", output, StringComparison.Ordinal);
        Assert.DoesNotContain(output.ReplaceLineEndings(""), char.IsControl);
    }

    [Theory]
    [InlineData("--help")]
    [InlineData("import jsonl --help")]
    [InlineData("completion bash")]
    [InlineData("schema")]
    public async Task Own_layout_is_kept(string line)
    {
        var (code, output) = await InProcessTool.ToolAsync(line.Split(' '));

        Assert.True(code == 0 && output.Count('\n') > 3, output);
        Assert.DoesNotContain(@"\u000", output, StringComparison.Ordinal);
    }

    internal sealed record Quote(string Note, string Text);

    [EventType("quoting.noted")]
    internal sealed record Noted;

    internal sealed record Note
    {
        public static Note Create(Noted e) => new();
    }

    internal static class Quoting
    {
        public static Decision Handle(Quote c, Note? note) => Decision.Reject("unknown", c.Text);
    }
}

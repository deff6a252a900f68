using System.Text.Json;
using Daybook.Embedded;
using Daybook.Servers;

namespace Daybook.Cli.Tests;

public sealed class ExportCommandTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Every_event_is_a_line_with_its_body_and_metadata()
    {
        var id = new CommandId(Guid.NewGuid());
        var options = new CommandOptions { CausationId = "click", CorrelationId = "talk", Tenant = "north",
            Headers = new Dictionary<string, string> { ["shop"] = "Röm \"1\"" } };
        await using (var book = await new DaybookBuilder().UseEmbedded(_folder["book"]).Configure(o => o.Partitions = 3).OpenAsync())
        {
            var events = new[] { new EventData("paid", "{\"sum\":  1.20}"u8.ToArray()), new EventData("raw", new byte[] { 1, 2 }) };
            await book.Streams.AppendAsync(new StreamId("a/1"), ExpectedVersion.Any, events, id, options);
            for (var i = 0; i < 20; i++)
                await book.Streams.AppendAsync(new StreamId($"b/{i % 5}"), ExpectedVersion.Any,
                    new[] { new EventData("counted", "1"u8.ToArray()) }, new CommandId(Guid.NewGuid()));
        }

        var (code, whole) = await ToolAsync("export", "--book", _folder["book"]);
        var part = await ToolAsync("export", "--book", _folder["book"], "--stream", "a/", "--to", _folder["lines"]);

        Assert.Equal((0, 22), (code, whole.Split('\n', StringSplitOptions.RemoveEmptyEntries).Length));
        Assert.Contains("Wrote 2 events", part.Output, StringComparison.Ordinal);
        var lines = File.ReadAllLines(_folder["lines"]);
        Assert.Contains("\"data\":{\"sum\":1.20}", lines[0], StringComparison.Ordinal);
        Assert.Contains("\"base64\":\"AQI=\"", lines[1], StringComparison.Ordinal);
        var line = JsonDocument.Parse(lines[1]).RootElement;
        Assert.Equal(("a/1", 2, "raw", id.Value),
            (Text(line, "stream"), line.GetProperty("version").GetInt32(), Text(line, "type"), line.GetProperty("commandId").GetGuid()));
        Assert.Equal(("click", "talk", "north"), (Text(line, "causationId"), Text(line, "correlationId"), Text(line, "tenant")));
        Assert.Equal("Röm \"1\"", Text(line.GetProperty("headers"), "shop"));
        Assert.False(line.TryGetProperty("traceParent", out _));
    }

    [Fact]
    public async Task Event_of_several_aggregates_is_one_line_with_its_tags()
    {
        await using (var book = await new DaybookBuilder().UseEmbedded(_folder["book"]).AddAggregate<Shelf>().AddAggregate<Reader>()
            .OpenAsync())
        {
            var lent = new[] { new EventData("books.lent", "{\"shelf\":\"a\",\"reader\":\"ada\"}"u8.ToArray()) };
            await book.Streams.AppendAsync(new StreamId("shelf/a"), ExpectedVersion.Any, lent, new CommandId(Guid.NewGuid()));
        }
        await using (var again = await new DaybookBuilder().UseEmbedded(_folder["book"]).AddAggregate<Shelf>().AddAggregate<Reader>()
            .OpenAsync())
            Assert.Equal("a", (await again.ReadAsync<Reader>("ada")).State!.From);

        var line = JsonDocument.Parse((await ToolAsync("export", "--book", _folder["book"])).Output).RootElement;
        Assert.Equal("shelf/a", Text(line, "stream"));
        Assert.Equal(["shelf/a", "reader/ada"], line.GetProperty("tags").EnumerateArray().Select(tag => tag.GetString()));
    }

    [Theory]
    [InlineData("""{"name":"M\u00FCller"}""", "Müller", true)]
    [InlineData("""{"name":"M\u00FCller"}""", @"M\u00FCller", true)]
    [InlineData("""{"name":"M\u00FCller"}""", "Muller", false)]
    [InlineData("""{"mail":"ann\u002Bshop"}""", "\"mail\":\"ann+shop\"", true)]
    [InlineData("""{"says":"\u0022no\u0022"}""", "\\\"no\\\"", true)]
    [InlineData("""{"says":"a \"no\""}""", "a \"no\"", true)]
    [InlineData("""{"mood":"\uD83D\uDE00"}""", "😀", true)]
    [InlineData("{\"sum\":\n 1}", "\"sum\":1", true)]
    [InlineData("one\ntwo", "one two", true)]
    [InlineData("\u0001\u0002", "AQI=", true)]
    [InlineData("\u0001\u0002", "AQ", false)]
    public async Task Text_is_found_as_it_is_stored_printed_or_decoded(string body, string text, bool isFound)
    {
        await using (var book = await new DaybookBuilder().UseEmbedded(_folder["book"]).Configure(o => o.Partitions = 1).OpenAsync())
        {
            EventData[] events = [new("noted", System.Text.Encoding.UTF8.GetBytes(body))];
            await book.Streams.AppendAsync(new StreamId("a/1"), ExpectedVersion.Any, events, new CommandId(Guid.NewGuid()));
        }

        foreach (var command in new[] { "export", "events find", "events tail" })
            Assert.Equal(isFound, (await ToolAsync([.. command.Split(' '), "--text", text, "--book", _folder["book"]])).Output.Length > 0);
    }

    [EventType("books.lent")]
    internal sealed record Lent([Tag] string Shelf, [Tag] string Reader);

    internal sealed record Shelf(string To)
    {
        public static Shelf Create(Lent e) => new(e.Reader);
    }

    internal sealed record Reader(string From)
    {
        public static Reader Create(Lent e) => new(e.Shelf);
    }

    [Theory]
    [InlineData("export", "--book")]
    [InlineData("export", "--book .")]
    [InlineData("export", "--book . --all")]
    [InlineData("import", "marten --from x --map y")]
    [InlineData("import", "other --from x --map y --book z")]
    [InlineData("import", "marten --from x --map y --book z --partitions many")]
    public async Task What_cannot_be_followed_is_refused(string command, string words) =>
    Assert.Equal(2, (await ToolAsync([command, .. words.Split(' ')])).Code);

    private static string? Text(JsonElement line, string name) => line.GetProperty(name).GetString();

    private static async Task<(int Code, string Output)> ToolAsync(params string[] words)
    {
        using var output = new StringWriter();
        using var error = new StringWriter();
        return (await DaybookTool.RunAsync(words, _ => null, output, error), output.ToString());
    }
}

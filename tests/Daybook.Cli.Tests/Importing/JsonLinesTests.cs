using System.Text;
using Daybook.Embedded;
using Daybook.Servers;
using static Daybook.Cli.Tests.InProcessTool;

namespace Daybook.Cli.Tests.Importing;

/// <summary>The files that <c>daybook import jsonl</c> accepts and rejects.</summary>
public sealed class JsonLinesTests : IDisposable
{
    private const string First = """
        {"stream":"a/1","version":1,"type":"t","commandId":"0b9f3a52-7c1e-4f0a-9d55-3f6d1b1f7a10","time":"2026-01-02T03:04:05Z","data":"é"}
        """;

    private static readonly string s_second = Replace(First, "\"version\":1", "\"version\":2");

    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("\"é\"}", "", "Invalid JSON in \"data\"")]
    [InlineData("{", "[", "Invalid JSON. Each line must be one event, as 'daybook export' writes it. Convert an array with")]
    [InlineData(":2,", ":2.0,", "\"version\" must be a whole number without a point")]
    [InlineData("0b9f3a52-", "order-", "\"commandId\" must be a GUID")]
    [InlineData("2026-01-02", "soon", "\"time\" is 'soonT03:04:05Z', which is not a valid time. Use text in the form")]
    [InlineData("\"2026-01-02T03:04:05Z\"", "1767323045", "\"time\" is '1767323045', which is not a valid time")]
    [InlineData("\"2026-01-02T03:04:05Z\"", "null", "\"time\" is missing")]
    [InlineData("\"stream\"", "\"other\"", "\"stream\" is missing")]
    [InlineData("\"type\"", "\"other\"", "\"type\" is missing")]
    [InlineData("\"version\"", "\"other\"", "\"version\" is missing")]
    [InlineData("\"commandId\"", "\"other\"", "\"commandId\" is missing")]
    [InlineData("\"time\"", "\"other\"", "\"time\" is missing")]
    [InlineData("\"data\"", "\"other\"", "The body must be in either")]
    [InlineData("{", "{\"base64\":\"AQI=\",", "The body must be in either")]
    [InlineData("{", "{\"partition\":-1,", "\"partition\" and \"offset\" must not be negative")]
    [InlineData("{", "{\"headers\":{\"user\":null},", "The values of \"headers\" must be strings")]
    [InlineData("{", "{\"tags\":[\"a/1\",\"b/1\"],", "Events with these tags are missing from stream 'b/1'. Export with --copies")]
    [InlineData("{", "{\"tags\":[\"b/1\",\"a/1\"],", "Events with these tags are missing from stream 'b/1'")]
    [InlineData("{", "{\"tags\":[\"b/1\",\"c/1\"],", "\"tags\" must be distinct stream names")]
    [InlineData("{", "{\"tags\":[\"a/1\",\"a/1\"],", "\"tags\" must be distinct stream names")]
    [InlineData("{", "{\"tags\":[\"a/1\",null],", "\"tags\" must be distinct stream names")]
    [InlineData("{", "{\"tags\":[\"a/1\",\"b\\n\"],", "A tag must have at most")]
    [InlineData("{", "{\"data\":1,", "Invalid JSON in \"data\"")]
    [InlineData("{", "{\"contentType\":\"\",", "The content type of an event must have 1 to 200 characters")]
    [InlineData("{", "{\"transaction\":\"0.1.1\",", "\"transactionEvents\" is missing")]
    [InlineData("{", "{\"transaction\":\"0.1.1\",\"transactionEvents\":2,", "The file lacks other events of this command")]
    [InlineData("{", "{\"lacksEvents\":true,", "Other events of this command may have expired")]
    [InlineData("{", "{\"bookPartitions\":0,", "A book has 1 to 4096 partitions")]
    [InlineData("{", "{\"bookRecords\":{\"book/id\":\"\"},", "\"bookRecords\" cannot be read")]
    [InlineData("{", "{\"timer\":\"soon\",", "\"timer\" must be \"pending\" or \"ended\"")]
    [InlineData("\"t\"", "\"daybook.command-scheduled.v1\",\"timer\":\"ended\"", "The event belongs to a timer, but its body is not")]
    [InlineData("a/1", "", "A stream name must not be empty")]
    [InlineData(":2,", ":1,", "Stream 'a/1' continues with version 1, but 2 was expected. Remove the repeated lines")]
    [InlineData(":2,", ":3,", "Stream 'a/1' continues with version 3, but 2 was expected. Export without filters")]
    [InlineData("\"t\"", "\"daybook.command-scheduled.v1\"", "The event sets a timer, but the file does not record which timers")]
    public async Task Bad_line_is_named_and_no_book_is_created(string part, string replacement, string problem)
    {
        await ExpectAsync(2, $"Line 3 of '{_folder["file"]}': {problem}", Utf8(First, "", Replace(s_second, part, replacement)));
        Assert.False(Directory.Exists(_folder["book"]));
    }

    [Theory]
    [InlineData("prefix : of b", "in the category 'b'; the book has 'a'")]
    [InlineData("prefix : of a", "contains the separator ':'")]
    [InlineData("tenant except north", "of the tenant 'north'")]
    public async Task Placement_rule_that_matches_no_stream_needs_a_flag(string rule, string problem)
    {
        await File.WriteAllBytesAsync(_folder["file"], Utf8(First));
        string[] words = ["import", "jsonl", "--from", _folder["file"], "--book", _folder["book"], "--placement", rule];

        var (code, output) = await ToolAsync(words);

        Assert.Equal((2, false), (code, Directory.Exists(_folder["book"])));
        Assert.Contains(problem, output, StringComparison.Ordinal);
        Assert.Equal(0, (await ToolAsync([.. words, "--allow-unmatched"])).Code);
    }

    [Fact]
    public Task Invalid_UTF8_is_not_replaced() => ExpectAsync(
        2, $"Line 2 of '{_folder["file"]}': The text is not valid UTF-8", [.. Utf8(First, ""), .. Encoding.Latin1.GetBytes(First)]);

    [Fact]
    public async Task Missing_file_is_named()
    {
        var (code, output) = await ToolAsync("import", "jsonl", "--from", _folder["file"], "--book", _folder["book"]);
        Assert.Equal(2, code);
        Assert.Contains($"'{_folder["file"]}' does not exist", output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("utf-8")]
    [InlineData("utf-16")]
    public async Task File_that_PowerShell_wrote_is_read(string name)
    {
        var encoding = Encoding.GetEncoding(name);
        await ExpectAsync(0, "Imported 1;", [.. encoding.Preamble, .. encoding.GetBytes($"{First}\r\n")]);
        var (_, output) = await ToolAsync("streams", "read", "a/1", "--book", _folder["book"]);
        Assert.Contains("t  \"é\"", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Longer_export_adds_its_events_even_if_an_id_was_reused_for_equal_ones()
    {
        await ExpectAsync(0, "Imported 1; the book already had 0. It has 8 partitions.", Utf8(First));
        await ExpectAsync(0, "Imported 1; the book already had 1.", Utf8(First, s_second));

        await using var book = await new DaybookBuilder().UseEmbedded(_folder["book"]).OpenAsync();
        Assert.Equal(2, await book.Streams.ReadAsync(new StreamId("a/1")).CountAsync());
        await ExpectAsync(2, "(AlreadyInUse)", Utf8(First));
    }

    [Fact]
    public async Task Book_with_other_or_more_events_in_a_stream_is_not_changed()
    {
        await ExpectAsync(0, "Imported 2;", Utf8(First, s_second));
        var (other, problem) = (Replace(First, "a/1", "b/1"), $"Line 2 of '{_folder["file"]}': The book already has other events");

        await ExpectAsync(2, problem, Utf8(other, First, Replace(s_second, "é", "e")));
        await ExpectAsync(2, problem, Utf8(other, First));

        Assert.Equal(1, (await ToolAsync("streams", "read", "b/1", "--book", _folder["book"])).Code);
    }

    [Fact]
    public async Task Line_that_is_too_long_is_named()
    {
        await ExpectAsync(2, $"Line 2 of '{_folder["file"]}': It is longer than 32 MiB", Utf8(First, new string('x', 33 << 20)));
        await ExpectAsync(2, "The body has more than 16 MiB", Utf8(Replace(First, "é", new string('x', 17 << 20))));
        Assert.False(Directory.Exists(_folder["book"]));
        await ExpectAsync(2, "but this store takes at most", Utf8(Replace(First, "é", new string('x', 9 << 20))));
    }

    [Theory]
    [InlineData(63)]
    [InlineData(64)]
    [InlineData(65)]
    [InlineData(100_000)]
    public async Task Body_of_any_depth_is_kept(int depth)
    {
        var nested = new string('[', depth) + new string(']', depth);
        await ExpectAsync(0, "Imported 1;", Utf8(Replace(First, "\"é\"", $"{nested},\"unknown\":{nested}")));

        Assert.Equal([nested], await BodiesAsync());
        Assert.Equal(0, (await ToolAsync("events", "find", "--text", "[]", "--json", "--book", _folder["book"])).Code);
    }

    [Theory]
    [InlineData("\"é\",\"escaped\":true", "\"\\u00E9\"")]
    [InlineData("[1,2],\"raw\":\"WzEsIDJd\"", "[1, 2]")]
    [InlineData("[1,3],\"raw\":\"WzEsIDJd\"", "[1,3]")]
    public async Task Stored_bytes_are_restored_unless_the_body_was_edited(string members, string stored)
    {
        await ExpectAsync(0, "Imported 1;", Utf8(Replace(First, "\"é\"", members)));
        Assert.Equal([stored], await BodiesAsync());
    }

    [Fact]
    public async Task Id_that_an_old_file_has_before_and_after_another_command_is_not_one_transaction()
    {
        await ExpectAsync(0, "Imported 3;", Utf8(First, Replace(s_second, "0b9f", "1111"), Replace(s_second, ":2,", ":3,")));

        await using var book = await new DaybookBuilder().UseEmbedded(_folder["book"]).OpenAsync();
        Assert.Equal([1, 1, 1], await book.Streams.ReadTransactionsAsync().Select(each => each.Events.Count).ToListAsync());
    }

    private async Task<List<string>> BodiesAsync()
    {
        await using var book = await new DaybookBuilder().UseEmbedded(_folder["book"]).OpenAsync();
        return await book.Streams.ReadAsync(new StreamId("a/1")).Select(e => Encoding.UTF8.GetString(e.Data.Span)).ToListAsync();
    }

    private static string Replace(string line, string part, string replacement) =>
        line.Replace(part, replacement, StringComparison.Ordinal);

    private static byte[] Utf8(params string[] lines) => Encoding.UTF8.GetBytes(string.Join('\n', lines));

    private async Task ExpectAsync(int expected, string text, byte[] file)
    {
        await File.WriteAllBytesAsync(_folder["file"], file);
        var (code, output) = await ToolAsync("import", "jsonl", "--from", _folder["file"], "--book", _folder["book"]);
        Assert.True(code == expected && output.Contains(text, StringComparison.Ordinal), $"{code}: {output}");
    }
}

using System.Text;
using Bank.Import;

namespace Bank.Tests.Import;

public sealed class CsvTableTests
{
    private const string Header = "id,date,flag,payee,narration,account,number,currency";

    [Theory]
    [InlineData(Header + "\n1,2\n")]
    [InlineData(Header + "\r\n1,2\r\n")]
    [InlineData(Header + "\r1,2")]
    [InlineData(Header + "\n\n\r\n,,\n1,2")]
    [InlineData(" " + Header + "  \n \"1\" , \"2 \"\n")]
    public async Task Line_ends_padding_and_empty_lines_make_no_difference(string text) =>
        Assert.Equal(["1", "2"], Assert.Single((await ReadAsync(text)).Rows).Cells);

    [Theory, InlineData("\n"), InlineData("\r\n"), InlineData("\r")]
    public async Task A_quoted_cell_may_hold_commas_quotes_and_line_ends(string end)
    {
        var rows = (await ReadAsync($"{Header}{end}x,\"a, \"\"b\"\"{end}c\",\"\"{end}{end}1,2,3")).Rows;
        Assert.Equal(["x", $"a, \"b\"{end}c", ""], rows[0].Cells);
        Assert.Equal([2, 5], rows.Select(row => row.Place.Row));
    }

    [Fact]
    public async Task Empty_cells_between_tabs_are_cells() =>
        Assert.Equal(["", "a", "", "b", ""], (await ReadAsync($"{Header.Replace(',', '\t')}\n\t\"a\"\t\t b \t\n")).Rows[0].Cells);

    [Theory, InlineData("b,\"c\nd"), InlineData("\"b\"c\n"), InlineData("1,b\"c\n")]
    public async Task A_malformed_row_is_named(string row) => Assert.StartsWith("f.csv, row 3: a quote is misplaced or never closed;",
        await ErrorAsync(Encoding.UTF8.GetBytes($"{Header}\n1,2\n{row}")), StringComparison.Ordinal);

    [Theory, InlineData("utf-8"), InlineData("utf-16"), InlineData("utf-16BE"), InlineData("utf-32"), InlineData("utf-32BE")]
    public async Task Unicode_is_read_by_its_byte_order_mark(string encoding)
    {
        var table = await ReadAsync(Encoding.GetEncoding(encoding).GetBytes($"\uFEFF{Header}\r\n1,\u20AC"));
        Assert.Equal(["1", "\u20AC"], Assert.Single(table.Rows).Cells);
    }

    [Theory, InlineData("utf-16"), InlineData("utf-16BE"), InlineData("utf-32"), InlineData("utf-32BE"), InlineData("latin1")]
    public async Task An_encoding_that_would_have_to_be_guessed_is_refused(string encoding)
    {
        var message = await ErrorAsync(Encoding.GetEncoding(encoding).GetBytes($"{Header}\n1,Caf\u00E9\n"));
        Assert.EndsWith("; save it as UTF-8 ('CSV UTF-8' in Excel).", message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task UTF_16_without_a_byte_order_mark_is_named() => Assert.Contains(
        "UTF-16 without a byte order mark", await ErrorAsync(Encoding.Unicode.GetBytes(Journal.HledgerHeader)), StringComparison.Ordinal);

    [Theory]
    [InlineData(new byte[] { 0xEF, 0xBB, 0xBF, 0x61, 0xE9, 0x0A }, "f.csv: the file is not valid UTF-8;")]
    [InlineData(new byte[] { 0x61, 0x0A, 0x61, 0xC3 }, "f.csv: the file is not valid UTF-8;")]
    [InlineData(new byte[] { 0xFF, 0xFE, 0x61, 0, 0, 0xD8, 0x0A, 0 }, "f.csv: the file is not valid UTF-16;")]
    public async Task Invalid_bytes_are_not_replaced(byte[] bytes, string message) =>
        Assert.StartsWith(message, await ErrorAsync(bytes), StringComparison.Ordinal);

    private static Task<CsvTable> ReadAsync(string text) => ReadAsync(Encoding.UTF8.GetBytes(text));

    private static Task<CsvTable> ReadAsync(byte[] bytes) => CsvTable.ReadAsync(new MemoryStream(bytes), "f.csv", CancellationToken.None);

    private static async Task<string> ErrorAsync(byte[] bytes) =>
        (await Assert.ThrowsAsync<JournalFormatException>(() => ReadAsync(bytes))).Message;
}

using System.Globalization;
using Bank.Amounts;
using Bank.Import;

namespace Bank.Tests.Import;

/// <summary>Dates, numbers and further rows as spreadsheets write them.</summary>
public sealed class SpreadsheetTests
{
    private const string HledgerCsv = Journal.HledgerHeader + """
        "1","2024-01-15","","*","","n","","a","1,250","F","","1,250","",""
        "1","2024-01-15","","*","","n","","b","-1,250","F","1,250","","",""
        """;

    private const string HledgerTsv =
        "txnidx\tdate\tdate2\tstatus\tcode\tdescription\tcomment\taccount\tamount\tcommodity\tcredit\tdebit\tposting-status\t" +
        "posting-comment\n1\t2024-01-15\t\t*\t\tn\t\ta\t1,250\tF\t\t1,250\t\t\n1\t2024-01-15\t\t*\t\tn\t\tb\t-1,250\tF\t1,250\t\t\t\n";

    private const string BeanQuery = Journal.BeancountHeader + "x,2024-01-15,*,,n,A, 1.250,F\nx,2024-01-15,*,,n,B,-1.250,F\n";

    [Theory]
    [InlineData("3,235.35|18,500", "3235.35|18500")]
    [InlineData("3.235,35|18.500", "3235.35|18500")]
    [InlineData("3\u00A0235,35|18\u202F500", "3235.35|18500")]
    [InlineData("3'235.35|1,234,567", "3235.35|1234567")]
    [InlineData("12,34,567.5|1.250", "1234567.5|1.250")]
    [InlineData("18,500|4.00", "18500|4.00")]
    [InlineData("1,250|4,00", "1.250|4.00")]
    [InlineData("\u22125|(1,200.50)|7-", "-5|-1200.50|-7")]
    [InlineData("\uFF11\uFF12\uFF0E\uFF15|1.85E+04|3.23535e3", "12.5|18500|3235.35")]
    public async Task Numbers_are_read_as_the_whole_file_shows(string cells, string numbers)
    {
        var file = await ReadAsync(cells.Split('|').Select((cell, i) => ("2024-02-29", cell, $"F{i}")));

        Assert.Equal(numbers.Split('|'), file.Entries.Select(entry => ExactDecimal.Text(entry.Post.Postings[0].Amount)));
    }

    [Theory]
    [InlineData("18,500|4", "row 2, field 'number': '18,500' has either three decimals or a thousands separator")]
    [InlineData("1.250|4", "row 2, field 'number': '1.250' has either three decimals or a thousands separator")]
    [InlineData("1.250|18 500", "row 2, field 'number': '1.250' has either three decimals or a thousands separator")]
    [InlineData("1.5|2,5", "row 4, field 'number': '2,5' has another decimal mark than the amounts of F before it")]
    [InlineData("1.23457E+11", "row 2, field 'number': '1.23457E+11' has an exponent; write out its digits")]
    [InlineData("12,34.5", "row 2, field 'number': '12,34.5' is not a number")]
    [InlineData("(-5)", "row 2, field 'number': '(-5)' is not a number")]
    public Task Number_that_the_file_leaves_in_doubt_is_named(string cells, string problem) =>
        ExpectAsync(problem, ReadAsync(cells.Split('|').Select(cell => ("2024-02-29", cell, "F"))));

    [Fact]
    public async Task Comma_of_hledger_groups_digits_only_if_the_file_shows_that()
    {
        Assert.Equal(18500m, await FirstAsync("3,235.35 USD"));
        Assert.Equal(18500m, await FirstAsync("4.00 EUR"));
        Assert.Equal(18.5m, await FirstAsync("4.00 USD"));

        static async Task<decimal> FirstAsync(string other) =>
            (await Journal.HledgerAsync("1 a 18,500 EUR", $"1 b {other}", "1 c 1 GBP")).Entries[0].Post.Postings[0].Amount;
    }

    [Theory]
    [InlineData(HledgerCsv)]
    [InlineData(HledgerTsv)]
    [InlineData(BeanQuery)]
    public async Task File_exactly_as_exported_has_no_digit_groups(string text) =>
        Assert.Equal(1.25m, (await Journal.ReadAsync(text)).Entries[0].Post.Postings[0].Amount);

    [Fact]
    public async Task Three_decimals_in_a_currency_that_has_fewer_get_a_warning()
    {
        Assert.Empty((await Journal.ReadAsync(HledgerCsv)).Notes);
        Assert.Equal(["f.csv, row 2: '1,250' was read as 1.250 EUR, because an unchanged export has no digit groups."],
            (await Journal.ReadAsync(HledgerCsv.Replace("F", "EUR", StringComparison.Ordinal))).Notes);
    }

    [Theory]
    [InlineData(HledgerCsv, "\"txnidx", "Books\n\"txnidx")]
    [InlineData(HledgerCsv, "2024-01-15", "1/15/2024")]
    [InlineData(HledgerCsv, "\"1\",", "1,")]
    [InlineData(HledgerCsv, "\",\"", "\";\"")]
    [InlineData(HledgerCsv, "date2", "note")]
    [InlineData(HledgerCsv, "\"\",\"1,250\"", "\"\",\"1250\"")]
    [InlineData(HledgerTsv, "a\t1,250", "a\t\"1,250\"")]
    [InlineData(BeanQuery, ",", "\t")]
    [InlineData(BeanQuery, ",", ", ")]
    [InlineData(BeanQuery, " ", "")]
    [InlineData(BeanQuery, "2024-01-15", "15.01.2024")]
    public async Task File_that_was_saved_again_may_have_digit_groups(string text, string exported, string saved)
    {
        var reading = Journal.ReadAsync(text.Replace(exported, saved, StringComparison.Ordinal));

        var error = await Assert.ThrowsAsync<JournalFormatException>(() => reading);
        Assert.Contains("250' has either three decimals or a thousands separator", error.Message, StringComparison.Ordinal);
    }

    [Theory, InlineData("1,250|-1,000|-250", 1250), InlineData("1.250|-1.000|-250", 1250), InlineData("1,250|1,750|-3", 1.25)]
    public async Task Entry_that_balances_in_one_reading_shows_the_decimal_mark(string cells, double first)
    {
        var rows = string.Concat(cells.Split('|').Select(cell => $"1;2024-01-15;*;n;a;{cell};JPY\n"));

        var file = await Journal.ReadAsync($"txnidx;date;status;description;account;amount;commodity\n{rows}");

        Assert.Equal((decimal)first, file.Entries[0].Post.Postings[0].Amount);
    }

    [Theory]
    [InlineData("2018/01/04|2018.1.4|20180104|2018-01-04 00:00:00|04.01.2018|4 Jan 2018|4-JAN-2018|January 4, 2018", "2018-01-04")]
    [InlineData("04/01/2018|25/03/2018", "2018-01-04|2018-03-25")]
    [InlineData("1/4/2018|3/25/2018", "2018-01-04|2018-03-25")]
    [InlineData("01/01/2018", "2018-01-01")]
    public async Task Dates_are_read_as_the_whole_file_shows(string cells, string dates)
    {
        var file = await ReadAsync(cells.Split('|').Select(cell => (cell, "1", "F")));

        var read = file.Entries.Select(entry => entry.Post.Date.ToString("O", CultureInfo.InvariantCulture));
        Assert.Equal(dates.Split('|'), read.Distinct());
    }

    [Theory]
    [InlineData("01/01/2018|04/01/2018", "row 4, field 'date': '04/01/2018' has either the day or the month first")]
    [InlineData("25/03/2018|03/26/2018", "row 2, field 'date': row 2 has the day first, and row 4 the month")]
    [InlineData("25/03/18", "row 2, field 'date': '25/03/18' has no century")]
    [InlineData("43101", "row 2, field 'date': '43101' counts the days since 1900 or since 1904")]
    public Task Date_that_the_file_leaves_in_doubt_is_named(string cells, string problem) =>
        ExpectAsync(problem, ReadAsync(cells.Split('|').Select(cell => (cell, "1", "F"))));

    [Theory, InlineData(','), InlineData(';')]
    public async Task Title_and_totals_are_left_out(char separator)
    {
        var table = Journal.BeancountText("x A 5 EUR", "x B -5 EUR");
        var sheet = $"Exported,2024-03-01\n,,,,,,,\n{table}Total,,,,,,0,\n".Replace(',', separator);

        var file = await Journal.ReadAsync($"Report, 2024\n{sheet}");

        Assert.Equal((await Journal.ReadAsync(table)).Entries[0].Post.Entry, Assert.Single(file.Entries).Post.Entry);
        Assert.Contains("f.csv, row 7 has no date and no account. It was left out as a row of totals.", file.Notes);
    }

    [Theory]
    [InlineData("Books for 24\" monitors")]
    [InlineData("\"Best\" books;;;;;;;\r\n\"two\nlines\"\nfor 24\" monitors")]
    [InlineData("Rent, food, fuel, tax, fees, gifts, trips")]
    public async Task Title_may_have_quotes_and_other_separators(string title) =>
        Assert.Single((await Journal.ReadAsync($"{title}\n{Journal.BeancountText("x A 5 EUR", "x B -5 EUR").Replace(',', ';')}")).Entries);

    [Fact]
    public Task Postings_above_the_header_are_not_taken_for_a_title() => ExpectAsync("row 1: a posting is above the header",
        Journal.ReadAsync($"x,2024-02-29,*,,n,A,5,EUR\nx,2024-02-29,*,,n,B,-5,EUR\n{Journal.BeancountHeader}"));

    /// <summary>A transaction of two rows for each posting. Its second currency lets it balance by a conversion.</summary>
    private static Task<JournalFile> ReadAsync(IEnumerable<(string Date, string Number, string Currency)> postings) =>
        Journal.ReadAsync(Journal.BeancountHeader + string.Concat(postings.Select((each, i) =>
            $"{i},\"{each.Date}\",*,,n,A,\"{each.Number}\",{each.Currency}\n{i},\"{each.Date}\",*,,n,B,1,OTHER\n")));

    private static async Task ExpectAsync(string problem, Task reading) => Assert.StartsWith(
        $"f.csv, {problem}", (await Assert.ThrowsAsync<JournalFormatException>(() => reading)).Message, StringComparison.Ordinal);
}

using System.Globalization;

namespace Bank.Import;

/// <summary>Reads the dates of a file that may have been through a spreadsheet. Whether 01/02/2024 is in January or in February must follow
/// from the other dates.</summary>
internal sealed class DateColumn(IEnumerable<CsvRow> rows)
{
    private const string Field = "date";

    /// <summary>No language puts the month first between dots.</summary>
    private static readonly string[] Certain =
    [
        "yyyy-M-d", "yyyy/M/d", "yyyy.M.d", "yyyyMMdd", "d.M.yyyy",
        "d MMM yyyy", "d MMMM yyyy", "d-MMM-yyyy", "MMM d, yyyy", "MMMM d, yyyy", "MMM d yyyy", "MMMM d yyyy",
    ];

    private static readonly string[] DayFirst = ["d/M/yyyy", "d-M-yyyy"];
    private static readonly string[] MonthFirst = ["M/d/yyyy", "M-d-yyyy"];
    private static readonly string[] Midnight = ["T00:00:00", " 00:00:00", " 0:00:00", " 00:00", " 0:00"];

    private readonly CsvRow? _dayFirst = rows.FirstOrDefault(row => Parse(row, DayFirst) is not null && Parse(row, MonthFirst) is null);
    private readonly CsvRow? _monthFirst = rows.FirstOrDefault(row => Parse(row, MonthFirst) is not null && Parse(row, DayFirst) is null);

    /// <summary>Whether a row's date is written as hledger and bean-query write it.</summary>
    public static bool IsIso(CsvRow row) =>
        DateOnly.TryParseExact(row[Field], "yyyy-MM-dd", CultureInfo.InvariantCulture, DateTimeStyles.None, out _);

    /// <exception cref="JournalFormatException">The cell is no date, or can be read in two ways.</exception>
    public DateOnly Read(CsvRow row)
    {
        if (Parse(row, Certain) is { } certain)
            return certain;
        return (Parse(row, DayFirst), Parse(row, MonthFirst)) switch
        {
            (null, null) => throw row.Problem(Field, WhyNoDate(row[Field])),
            _ when _dayFirst is not null && _monthFirst is not null => throw row.Problem(Field,
                $"row {_dayFirst.Place.Row} has the day first, and row {_monthFirst.Place.Row} the month; write dates as in 2024-02-29"),
            ({ } day, var month) when _dayFirst is not null || day == month => day,
            (_, { } month) when _monthFirst is not null => month,
            _ => throw row.Problem(Field,
                $"'{row[Field]}' has either the day or the month first, and no other date shows which; write the dates as in 2024-02-29"),
        };
    }

    private static DateOnly? Parse(CsvRow row, string[] formats)
    {
        var text = row[Field];
        text = text[..^(Array.Find(Midnight, time => text.EndsWith(time, StringComparison.Ordinal))?.Length ?? 0)];
        return DateOnly.TryParseExact(text, formats, CultureInfo.InvariantCulture, DateTimeStyles.None, out var date) ? date : null;
    }

    private static string WhyNoDate(string text) =>
        text.Length == 5 && text.All(char.IsAsciiDigit)
            ? $"'{text}' counts the days since 1900 or since 1904, depending on the spreadsheet; format the column as in 2024-02-29"
        : text.Split('/', '.', '-') is [{ Length: 1 or 2 }, _, { Length: 2 }]
            ? $"'{text}' has no century; write the dates as in 2024-02-29"
        : $"'{text}' is not a date such as 2024-02-29";
}

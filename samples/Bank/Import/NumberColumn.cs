using System.Text.RegularExpressions;
using Bank.Amounts;
using Bank.Input;

namespace Bank.Import;

/// <summary>
/// Reads the amounts of a file that may have been through a spreadsheet. A point or comma before exactly three digits is either the decimal
/// mark or groups the digits, and such a number is ambiguous unless the file proves which: by another number, by an entry that balances in
/// only one reading, or by being exactly as it was exported.
/// </summary>
internal sealed partial class NumberColumn
{
    private readonly Dictionary<string, HashSet<char>> _marks = new(StringComparer.Ordinal);
    private readonly JournalDialect _dialect;
    private readonly bool _isAsExported;
    private bool _hasGroups;

    /// <exception cref="JournalFormatException">The amounts of one currency have both decimal marks.</exception>
    public NumberColumn(JournalDialect dialect, IReadOnlyList<CsvRow> rows, bool isAsExported)
    {
        _dialect = dialect;
        _isAsExported = isAsExported;
        foreach (var row in rows)
            Learn(row, ReadingsOf(row[dialect.AmountColumn]));
        var open = rows.GroupBy(row => row[dialect.TransactionColumn])
            .Where(entry => entry.Select(row => row[dialect.CurrencyColumn]).Distinct().ToArray() is [var one] && !_marks.ContainsKey(one));
        foreach (var entry in open.ToArray())
        {
            var readings = entry.SelectMany(row => ReadingsOf(row[dialect.AmountColumn])).GroupBy(reading => reading.Mark);
            if (readings.Where(all => all.Count() == entry.Count() && SumsToZero(all)).ToArray() is [var balanced])
                Learn(entry.First(), [balanced.MaxBy(reading => reading.IsGrouped)]);
        }
    }

    /// <summary>A warning if only the file's layout gave three decimals to a currency that has fewer.</summary>
    public string? Note { get; private set; }

    /// <summary>The rows whose amount was read with three decimals although its currency speaks against that, with the reason.</summary>
    public Dictionary<CsvPlace, string> Doubts { get; } = [];

    /// <summary>The amount of a row with a decimal point and a leading minus; the cell itself if it is no number.</summary>
    /// <exception cref="JournalFormatException">It can be read in two ways, and the file does not show in which.</exception>
    public string Read(CsvRow row)
    {
        var cell = row[_dialect.AmountColumn];
        var readings = ReadingsOf(cell);
        if (readings.DistinctBy(reading => reading.Text).Count() < 2)
            return readings is [var only, ..] ? only.Text : cell;
        var currency = row[_dialect.CurrencyColumn];
        var mark = MarkOf(currency, written: readings.Find(reading => !reading.IsGrouped).Mark) ?? throw row.Problem(_dialect.AmountColumn,
            $"'{cell}' has either three decimals or a thousands separator, and no other amount of {currency} shows which; write it " +
            "with four decimals or without the separator");
        var chosen = readings.Find(reading => reading.Mark == mark);
        if (chosen.IsGrouped || _marks.GetValueOrDefault(currency) is { Count: 1 })
            return chosen.Text;
        if ((_dialect.WritesCommas || !_isAsExported) && WhyNoDecimals(currency, mark) is { } reason)
            Doubts[row.Place] = $"'{cell}' has either three decimals or a thousands separator, and {currency} {reason}; write it " +
                "without the separator or with four decimals";
        else if (_isAsExported && MinorUnits.Of(new Currency(currency)) < 3)
            Note ??= $"{row.Place}: '{cell}' was read as {chosen.Text} {currency}, because an unchanged export has no digit groups.";
        return chosen.Text;
    }

    /// <summary>hledger itself reads 18,500 as 18.5 unless the journal declares its format, so an export can repeat that mistake.</summary>
    private string? WhyNoDecimals(string currency, char mark) =>
        MinorUnits.Of(new Currency(currency.ToUpperInvariant())) == 0 || currency is "\u00A5" or "\uFFE5" or "\u5186" or "\u20A9"
            ? "has no decimals"
        : mark == ',' && currency is "USD" or "$" or "GBP" or "\u00A3" && !_marks.Values.Any(marks => marks.Contains(','))
            ? "is not usually written with a decimal comma"
        : null;

    /// <summary>Notes what the possible readings of an amount have in common.</summary>
    private void Learn(CsvRow row, List<Reading> readings)
    {
        _hasGroups |= readings.Count > 0 && readings.TrueForAll(reading => reading.IsGrouped);
        if (readings is not [{ Mark: var mark }])
            return;
        var currency = row[_dialect.CurrencyColumn];
        var marks = _marks[currency] = [.. _marks.GetValueOrDefault(currency, []), mark];
        if (marks.Count > 1 && !_dialect.WritesCommas)
            throw row.Problem(_dialect.AmountColumn,
                $"'{row[_dialect.AmountColumn]}' has another decimal mark than the amounts of {currency} before it");
    }

    private static bool SumsToZero(IEnumerable<Reading> readings)
    {
        var sum = 0m;
        return readings.All(each => ExactDecimal.TryParse(each.Text, out var value, out _) && ExactDecimal.TryAdd(sum, value, out sum))
            && sum == 0;
    }

    /// <summary>The decimal mark of a currency, for a number that has one mark before three digits.</summary>
    private char? MarkOf(string currency, char written)
    {
        if (_marks.GetValueOrDefault(currency) is { Count: 1 } own)
            return own.Single();
        char[] all = [.. _marks.Values.SelectMany(marks => marks).Distinct()];
        if (_isAsExported && !_hasGroups && (_dialect.WritesCommas || (written == '.' && !all.Contains(','))))
            return written;
        var mayDifferByCurrency = _dialect.WritesCommas && !_hasGroups;
        return all is [var only] && (only == written || !mayDifferByCurrency) ? only : null;
    }

    /// <summary>What a cell means with a decimal point, and with a decimal comma.</summary>
    private static List<Reading> ReadingsOf(string cell)
    {
        var text = string.Concat(cell.Select(Plain));
        text = text switch
        {
            ['(', .. var digits, ')'] => $"-{digits}",
            [.. var digits, '-'] => $"-{digits}",
            _ => text,
        };
        var readings = new List<Reading>();
        foreach (var (mark, form) in new[] { ('.', text), (',', string.Concat(text.Select(c => c == ',' ? '.' : c == '.' ? ',' : c))) })
        {
            if (Number().Match(form) is { Success: true } match)
                readings.Add(new Reading(mark, Exponents.WrittenOut(Group().Replace(form, "")), match.Groups["grouped"].Success));
        }
        return readings;
    }

    private static char Plain(char c) => c switch
    {
        '\u2212' or '\u2012' or '\u2013' => '-',
        '\u00A0' or '\u2009' or '\u202F' or '\'' or '\u2019' => ' ',
        _ => Spellings.Narrow(c),
    };

    /// <summary>Groups have three digits, or two before the last as in India.</summary>
    [GeneratedRegex(@"^[+-]?(?=\.?[0-9])((?<grouped>[1-9]([0-9]{0,2}([, ][0-9]{3})+|[0-9]?(,[0-9]{2})+,[0-9]{3}))|[0-9]*)" +
        @"(\.[0-9]*)?([eE][+-]?[0-9]+)?\z")]
    private static partial Regex Number();

    [GeneratedRegex("[, ]")]
    private static partial Regex Group();

    private readonly record struct Reading(char Mark, string Text, bool IsGrouped);
}

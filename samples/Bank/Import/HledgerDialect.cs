using Bank.Amounts;

namespace Bank.Import;

/// <summary>The output of <c>hledger print -O csv</c>.</summary>
public sealed class HledgerDialect() : JournalDialect("txnidx", "date", "status", "description", "account", "amount", "commodity")
{
    /// <summary>The currency of amounts without a commodity: ISO 4217's code for transactions that involve no currency.</summary>
    private static readonly Currency NoCurrency = new("XXX");

    private static readonly string[] Exported =
    [
        "txnidx", "date", "date2", "status", "code", "description", "comment", "account", "amount", "commodity", "credit", "debit",
        "posting-status", "posting-comment",
    ];

    /// <summary>hledger writes the decimal mark of the commodity, and never groups digits: 1,250 is 1.25.</summary>
    public override bool WritesCommas => true;

    /// <inheritdoc/>
    public override JournalRow? Parse(CsvRow row)
    {
        var currency = row[CurrencyColumn].Length == 0 ? NoCurrency : CurrencyOf(row);
        return MovesNothing(row) ? null : Read(row, RealAccount(row), currency, null, "description");
    }

    /// <summary>hledger quotes every cell of CSV and none of TSV, and repeats each amount as a credit or a debit.</summary>
    protected override bool HasExportedLayout(CsvRecord header, IReadOnlyList<CsvRow> rows)
    {
        var style = header.Separator == ',' ? CsvStyle.Quoted : CsvStyle.Bare;
        return header.Separator != ';' && header.Cells.SequenceEqual(Exported)
            && rows.All(row => row.StyleOf("txnidx") == style && row.StyleOf("amount") == style && !HasOtherCopy(row));

        static bool HasOtherCopy(CsvRow row) =>
            row["credit"] + row["debit"] is { Length: > 0 } copy && copy != row["amount"].TrimStart('-');
    }

    private static bool MovesNothing(CsvRow row) =>
        row["commodity"].Length == 0 && !Required(row, "amount").AsSpan().TrimStart("+-").ContainsAnyExcept("0.,");

    /// <summary>Balanced virtual postings, <c>[a]</c>, are like any other; unbalanced ones, <c>(a)</c>, intentionally do not sum to
    /// zero.</summary>
    private static string RealAccount(CsvRow row)
    {
        var account = row["account"];
        if (account is ['(', .., ')'])
            throw row.Problem("account",
                $"'{account}' is an unbalanced virtual posting; leave them out with 'hledger print --real -O csv'");
        return account is ['[', .. var inner, ']'] ? inner : account;
    }
}

using Bank.Amounts;
using Bank.Entries;

namespace Bank.Import;

/// <summary>A transaction of a file, ready to be posted.</summary>
/// <param name="Post">The entry, whose id is derived from its content.</param>
/// <param name="Rows">Its rows.</param>
/// <param name="Converted">The sums of its rows that are not zero, which <c>Equity:Conversions</c> balances.</param>
public sealed record ImportedEntry(Post Post, IReadOnlyList<JournalRow> Rows, IReadOnlyList<Money> Converted)
{
    /// <summary>Its first row.</summary>
    public CsvPlace Place => Rows[0].Place;
}

using System.Runtime.CompilerServices;
using Daybook.Outboxes;

namespace Daybook.Core.Features;

/// <summary>Consecutive rows of a table, limited in number and size.</summary>
/// <param name="Rows">The rows in key order.</param>
/// <param name="IsCut">Whether more may follow.</param>
internal sealed record OutboxPage(List<OutboxRow> Rows, bool IsCut)
{
    public const int MostRows = 1000;

    private const int ScannedChars = 1 << 20;

    private static async ValueTask<OutboxPage> ReadAsync(IOutboxTable table, string first, CancellationToken cancellationToken)
    {
        var (rows, chars) = (new List<OutboxRow>(), 0L);
        await foreach (var row in table.ReadAsync(first, MostRows, cancellationToken).ConfigureAwait(false))
        {
            rows.Add(row);
            if ((chars += row.Content.Length) >= ScannedChars)
                return new(rows, IsCut: true);
        }
        return new(rows, rows.Count == MostRows);
    }

    /// <summary>Reads a whole table. The caller may change the rows of a page before it takes the next.</summary>
    public static async IAsyncEnumerable<List<OutboxRow>> ReadAllAsync(
        IOutboxTable table, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        for (var first = ""; first is not null;)
        {
            var page = await ReadAsync(table, first, cancellationToken).ConfigureAwait(false);
            yield return page.Rows;
            first = page.IsCut ? OutboxKey.Next(page.Rows[^1].Key) : null;
        }
    }
}

using Daybook.Ledgers;

namespace Daybook.Core.Log;

/// <summary>Copies entries from ledger to ledger.</summary>
internal static class LedgerAppends
{
    private const int InFlight = 256;

    /// <summary>Appends entries of another ledger, many at a time. Nothing is under way any more when it has ended,
    /// however it ended.</summary>
    /// <returns>How many bytes they have.</returns>
    public static async ValueTask<long> AppendAllAsync(this ILedgerWriter writer, IAsyncEnumerable<LedgerEntry> entries)
    {
        var (writing, bytes) = (new Queue<Task>(), 0L);
        try
        {
            await foreach (var entry in entries.ConfigureAwait(false))
            {
                writing.Enqueue(writer.AppendAsync(entry.Data));
                bytes += entry.Data.Length;
                if (writing.Count == InFlight)
                    await writing.Dequeue().ConfigureAwait(false);
            }
        }
        finally
        {
            await Task.WhenAll(writing).ConfigureAwait(false);
        }
        return bytes;
    }
}

using System.Text;

namespace Daybook.Core.Log;

/// <summary>Looks for the snapshots that replace expired events. They may have been written long after the events.</summary>
internal static class ExpiredStates
{
    /// <summary>Whether a journal that ends at an offset still has all of them.</summary>
    public static async ValueTask<bool> AreKeptAsync(JournalReader journal, JournalOffset end, CancellationToken cancellationToken)
    {
        // the last expired version of streams that have no later snapshot
        var missing = new Dictionary<string, long>(StringComparer.Ordinal);
        if (journal.Manifest.Ledgers.All(ledger => ledger.Rewritten is null))
            return true;
        await foreach (var entry in journal.ReadAsync(journal.Manifest.Start, end, cancellationToken).ConfigureAwait(false))
            Read(entry, end, missing);
        return missing.Count == 0;
    }

    private static void Read(JournalEntry entry, JournalOffset end, Dictionary<string, long> missing)
    {
        var offset = entry.Frame.First;
        for (var cursor = entry.Records; cursor.MoveNext() && offset < end; offset = offset.Plus(1))
        {
            var record = cursor.Read();
            for (var groups = record.Groups; groups.Left > 0;)
            {
                if (groups.Next() is { HasExpired: true } group)
                    missing[Encoding.UTF8.GetString(group.Stream)] = group.LastVersion;
            }
            if (record.IsSnapshot && Encoding.UTF8.GetString(record.Snapshot.Stream) is var stream
                && missing.TryGetValue(stream, out var last) && record.Snapshot.Version >= last)
                missing.Remove(stream);
        }
    }
}

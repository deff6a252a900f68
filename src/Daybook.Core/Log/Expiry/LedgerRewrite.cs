using Daybook.Ledgers;

namespace Daybook.Core.Log;

/// <summary>Writes the records of a closed ledger into a new one, without the events that have expired or with edited records,
/// and puts it in the place of the old one.</summary>
/// <param name="journal">The owner's journal.</param>
/// <param name="expired">The groups that have expired; null for none.</param>
/// <param name="pace">Leaves time to others.</param>
internal sealed class LedgerRewrite(Journal journal, ExpiringGroups? expired, Func<CancellationToken, ValueTask> pace)
{
    /// <summary>How much is in flight at most.</summary>
    public const int StretchBytes = 4 << 20;

    /// <summary>Returns what replaces an entry; null to edit none.</summary>
    public Func<JournalEntry, ValueTask<JournalEntry>>? Edit { get; init; }

    /// <param name="link">The ledger.</param>
    /// <param name="end">The offset after its last record.</param>
    /// <param name="cancellationToken">Stops before the new ledger counts.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.VersionMismatch"/>: there is a later owner.</exception>
    public ValueTask RunAsync(JournalLedger link, JournalOffset end, CancellationToken cancellationToken) => journal.RewriteAsync(
        link,
        async writer =>
        {
            await WriteAsync(writer, link, end, cancellationToken).ConfigureAwait(false);
            await VerifyAsync(writer.Id, link, end, cancellationToken).ConfigureAwait(false);
        },
        cancellationToken);

    private async ValueTask WriteAsync(ILedgerWriter writer, JournalLedger link, JournalOffset end, CancellationToken cancellationToken)
    {
        var (appending, bytes, groups) = (new List<Task>(), 0, 0L);
        await foreach (var entry in journal.ReadAsync(link.First, end, cancellationToken).ConfigureAwait(false))
        {
            var kept = Without(Edit is null ? entry : await Edit(entry).ConfigureAwait(false), ref groups);
            appending.Add(writer.AppendAsync(kept));
            if ((bytes += kept.Length) < StretchBytes)
                continue;
            await Task.WhenAll(appending).WaitAsync(cancellationToken).ConfigureAwait(false);
            appending.Clear();
            bytes = 0;
            await pace(cancellationToken).ConfigureAwait(false);
        }
        await Task.WhenAll(appending).WaitAsync(cancellationToken).ConfigureAwait(false);
        await writer.CloseAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>An entry as it is to be stored. What expired earlier stays out.</summary>
    private ReadOnlyMemory<byte> Without(JournalEntry entry, ref long number)
    {
        var gaps = new List<(int Start, int Length)>();
        for (var cursor = entry.Records; cursor.MoveNext();)
        {
            var record = cursor.Read();
            for (var groups = record.Groups; groups.Left > 0; number++)
            {
                var group = groups.Next();
                if (group.HasExpired || expired?.Contains(number) == true)
                    gaps.Add((cursor.BodyStart + group.EventsStart, group.Events.Length));
            }
        }
        return gaps.Count == 0 ? entry.Data : SparseEntry.Write(entry, gaps);
    }

    /// <summary>Reads the new ledger back: it must have every record of the old one.</summary>
    private async ValueTask VerifyAsync(LedgerId ledger, JournalLedger link, JournalOffset end, CancellationToken cancellationToken)
    {
        var (reader, next, bytes) = (await journal.Reader.Store.OpenAsync(ledger, cancellationToken).ConfigureAwait(false), link.First, 0);
        await foreach (var entry in reader.ReadAsync(new EntryId(0), reader.LastAddConfirmed, cancellationToken).ConfigureAwait(false))
        {
            var frame = JournalReader.Verified(ledger, entry).Frame;
            if (frame.First != next)
                break;
            next = frame.Next;
            if ((bytes += entry.Data.Length) < StretchBytes)
                continue;
            bytes = 0;
            await pace(cancellationToken).ConfigureAwait(false);
        }
        if (next != end)
            throw new DaybookException(
                ErrorCode.Corrupted,
                $"Ledger {ledger}, to which ledger {link.Stored} was rewritten, ends at offset {next}, not {end}.");
    }
}

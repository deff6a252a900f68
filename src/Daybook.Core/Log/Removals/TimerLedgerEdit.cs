using Daybook.Core.Common;
using Daybook.Ledgers;

namespace Daybook.Core.Log;

/// <summary>Replaces the <see cref="TimerLedger"/> of a journal if an editor changes any of its records.</summary>
/// <param name="journal">The owner's journal.</param>
/// <param name="editor">Changes records.</param>
internal sealed class TimerLedgerEdit(Journal journal, IRecordEditor editor)
{
    /// <exception cref="DaybookException"><see cref="ErrorCode.Truncated"/>: a truncation has replaced the ledger meanwhile.</exception>
    public async ValueTask RunAsync(CancellationToken cancellationToken)
    {
        if (journal.Manifest is not { Timers: { Ledger: { } ledger } timers } manifest)
            return;
        var (count, isChanged) = (0L, false);
        await foreach (var entry in TimerLedger.ReadAsync(journal.Reader, manifest, cancellationToken).ConfigureAwait(false))
        {
            await editor.PrepareAsync(entry, cancellationToken).ConfigureAwait(false);
            using var edited = Edit(entry, default, ref isChanged);
            count += edited.Count;
        }
        if (!isChanged)
            return;
        var cut = (await FoundLedger.FindAsync(journal.Reader.Store, ledger, cancellationToken).ConfigureAwait(false))?.Origin?.Timers?.Cut;
        var origin = journal.Side.Origin(LedgerPurpose.Timers) with { Timers = new(cut ?? manifest.Start, timers.Next, count) };
        var written = count == 0 ? default(LedgerId?)
            : await journal.Side.WriteAsync(origin, writer => FillAsync(writer, manifest, cancellationToken), cancellationToken)
                .ConfigureAwait(false);
        await journal.Side.CommitAsync(written, (now, _) => now.Timers == timers
            ? new(now with { Timers = timers with { Ledger = written } })
            : throw new DaybookException(ErrorCode.Truncated, $"Ledger {ledger} was replaced while it was being rewritten."))
            .ConfigureAwait(false);
    }

    private async ValueTask FillAsync(ILedgerWriter writer, JournalManifest manifest, CancellationToken cancellationToken)
    {
        var (next, isChanged) = (default(JournalOffset), false);
        await foreach (var entry in TimerLedger.ReadAsync(journal.Reader, manifest, cancellationToken).ConfigureAwait(false))
        {
            await editor.PrepareAsync(entry, cancellationToken).ConfigureAwait(false);
            using var edited = Edit(entry, next, ref isChanged);
            if (edited.Count == 0)
                continue;
            edited.Seal(journal.Epoch);
            await writer.AppendAsync(edited.Bytes.ToArray()).ConfigureAwait(false);
            next = edited.Next;
        }
        await writer.CloseAsync(cancellationToken).ConfigureAwait(false);
    }

    private EntryBuilder Edit(JournalEntry entry, JournalOffset first, ref bool isChanged)
    {
        var built = new EntryBuilder(entry.Ledger, entry.Entry, first, new RecordEncoder(entry.Data.Length));
        built.Encoder.Require(entry.Features);
        using var edited = new RecordEncoder();
        for (var cursor = entry.Records; cursor.MoveNext(); edited.Rewind(0))
        {
            var isEdited = editor.TryEdit(new(cursor.Kind, cursor.Body), edited);
            isChanged |= isEdited;
            if (isEdited && (RecordKind)edited.WrittenSpan[0] == RecordKind.Removed)
                continue;
            built.Begin(cursor.Kind);
            built.Encoder.WriteRaw(isEdited ? edited.WrittenSpan[1..] : cursor.Body);
            built.Complete();
        }
        return built;
    }
}

using Daybook.Ledgers;

namespace Daybook.Core.Log;

/// <summary>
/// Identifies the history that a replay has read, so that a failover or restore under a follower is noticed. It marks the last entry, and
/// the last one with a command, because entries without commands can be alike in two histories.
/// </summary>
internal sealed class ReplayMarks
{
    /// <summary>How many entries before a recovery point are searched for a command.</summary>
    private const int MostSearched = 16;

    private (LedgerMark Mark, JournalOffset First)? _last;
    private LedgerMark? _command;

    /// <summary>Marks the entries before the start of a replay, which its recovery point stands for.</summary>
    public async ValueTask BeginAsync(JournalReader journal, CancellationToken cancellationToken)
    {
        (_last, _command) = (null, null);
        var (start, end) = (journal.Manifest.Start, journal.Manifest.ReplayStart);
        for (var searched = 0; searched < MostSearched && _command is null && end > start; searched++)
        {
            var found = await journal.ReadAsync(end.Plus(-1), end, cancellationToken).ToListAsync(cancellationToken).ConfigureAwait(false);
            if (found is not [var entry])
                return;
            _last ??= (MarkOf(entry), entry.Frame.First);
            (_command, end) = (entry.FirstTime() is null ? null : MarkOf(entry), entry.Frame.First);
        }
    }

    public void Add(JournalEntry entry)
    {
        var mark = MarkOf(entry);
        (_last, _command) = ((mark, entry.Frame.First), entry.FirstTime() is null ? _command : mark);
    }

    /// <summary>Whether a journal certainly has the marked history. The reader must not have cached anything of that history.</summary>
    /// <exception cref="DaybookException">A transient error of the store.</exception>
    public async ValueTask<bool> AreInAsync(JournalReader journal, CancellationToken cancellationToken)
    {
        if (_last is not var (last, first) || _command is not { } command
            || !await HasAsync(journal, last, cancellationToken).ConfigureAwait(false)
            || (command != last && !await HasAsync(journal, command, cancellationToken).ConfigureAwait(false)))
            return false;
        journal.IndexOf(last.Ledger).Note(last.Entry, first); // the replay continues there
        return true;
    }

    /// <summary>The frame has a checksum of the whole entry.</summary>
    private static LedgerMark MarkOf(JournalEntry entry) =>
        LedgerMark.Of(entry.Ledger, new EntryId(entry.Entry), entry.Data.Span[..EntryFrame.HeaderBytes]);

    private static async ValueTask<bool> HasAsync(JournalReader journal, LedgerMark mark, CancellationToken cancellationToken)
    {
        try
        {
            var at = (uint)mark.Entry.Value;
            return await journal.FindLinkAsync(mark.Ledger, cancellationToken).ConfigureAwait(false) is not null
                && MarkOf((await journal.ReadAsync(mark.Ledger, at, at, cancellationToken).ConfigureAwait(false))[0]) == mark;
        }
        catch (DaybookException e) when (!e.IsTransient)
        {
            return false;
        }
    }
}

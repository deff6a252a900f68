using Daybook.Ledgers;

namespace Daybook.Core.Log;

/// <summary>
/// A place in a journal that moves forward, entry by entry and from ledger to ledger. It sees dense offsets, epochs that never go back, and
/// nothing beyond what is confirmed (invariants J1, L19). It keeps its place and what is being read ahead; one user at a time.
/// </summary>
internal sealed class JournalCursor(JournalReader journal, JournalOffset next) : IAsyncDisposable
{
    /// <summary>About the most that a store reads ahead by itself.</summary>
    private const long StoreBytes = 2 << 20;

    private LedgerIndex? _index; // of the ledger that holds the next entry
    private LedgerId _ledger;
    private EntryId _entry;
    private EntryFrame? _last;
    private JournalEntry? _ahead;
    private ILedgerReader? _reader;
    private IAsyncEnumerator<LedgerEntry>? _run;
    private CancellationToken _runToken;
    private long _runBytes;
    private (LedgerId Ledger, EntryId Entry)? _lastWanted;

    /// <summary>The offset of the next record.</summary>
    public JournalOffset Next { get; private set; } = next;

    /// <summary>About how much to request from the store at a time.</summary>
    public long RunBytes { get; set; } = StoreBytes;

    /// <summary>About how much the store has read ahead for it.</summary>
    public long BytesAhead => _run is null ? 0 : _runBytes;

    /// <summary>The next entry with a record before an offset.</summary>
    /// <returns>Null when the next record is not before the offset, or is not known to be confirmed.</returns>
    /// <exception cref="DaybookException"><see cref="ErrorCode.Truncated"/> below the start of the journal;
    /// <see cref="ErrorCode.Corrupted"/> where offsets are not dense or epochs go back. The cursor is of no more use then.</exception>
    public async ValueTask<JournalEntry?> ReadAsync(JournalOffset end, CancellationToken cancellationToken)
    {
        if (Next >= end || (_ahead is null && !await MoveAsync(cancellationToken).ConfigureAwait(false))
            || _ahead!.Value.Frame.First >= end)
            return null;
        var entry = _ahead.Value;
        (_ahead, Next) = (null, entry.Frame.Next);
        journal.EntryRead?.Invoke();
        return entry;
    }

    /// <summary>Passes over records without reading them.</summary>
    /// <param name="next">The first record of an entry.</param>
    /// <param name="ledger">The link that has the record before it.</param>
    /// <param name="entry">The entry after that record's; ignored if the link ends there.</param>
    public ValueTask SkipAsync(JournalOffset next, LedgerId ledger, EntryId entry)
    {
        (Next, _last, _ahead) = (next, null, null);
        Enter(ledger, entry);
        return DisposeAsync();
    }

    /// <summary>Tells which entries will be read next, so that the first need not be searched and none after the last is read ahead.
    /// The first must begin at or before <see cref="Next"/>, in its link.</summary>
    public void Expect(LedgerId ledger, EntryId first, EntryId last)
    {
        if (_index is null)
            Enter(ledger, first);
        _lastWanted = (ledger, last);
    }

    /// <summary>Waits until there may be more to read; call it when there was nothing.</summary>
    /// <returns>False when the ledger has ended, so that only a longer chain can have more.</returns>
    public async ValueTask<bool> WaitAsync(CancellationToken cancellationToken) =>
        _reader is not null && await _reader.WaitAsync(_entry, cancellationToken).ConfigureAwait(false);

    /// <summary>Reads what is known to be durable. The store's reader may learn of it a little later than the owner.</summary>
    /// <returns>Null at the end, and if the journal ends before it.</returns>
    public async ValueTask<JournalEntry?> ReadDurableAsync(JournalOffset end, CancellationToken cancellationToken)
    {
        for (var mayGrow = true; ; mayGrow = await WaitAsync(cancellationToken).ConfigureAwait(false))
        {
            var entry = await ReadAsync(end, cancellationToken).ConfigureAwait(false);
            if (entry is not null || Next >= end || !mayGrow)
                return entry;
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (_run is { } run)
            await run.DisposeAsync().ConfigureAwait(false);
        _run = null;
    }

    private async ValueTask<bool> MoveAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            if (journal.Fresh.Take(Next) is { } fresh)
            {
                await DisposeAsync().ConfigureAwait(false);
                return Take(fresh);
            }
            try
            {
                while (_run is not null && _runToken == cancellationToken && await _run.MoveNextAsync().ConfigureAwait(false))
                {
                    if (Take(JournalReader.Verified(_ledger, _run.Current)))
                        return true;
                }
                await DisposeAsync().ConfigureAwait(false);
                if (!await BeginRunAsync(cancellationToken).ConfigureAwait(false))
                    return false;
            }
            catch (DaybookException e) when (e.Code == ErrorCode.NoSuchLedger && _reader is not null)
            {
                if (!await journal.HasMovedAsync(_ledger, _reader.Id, cancellationToken).ConfigureAwait(false))
                    throw;
                await DisposeAsync().ConfigureAwait(false);
                _reader = null; // and go on in the ledger that has the same entries
            }
        }
    }

    /// <summary>Begins to read what is confirmed of the ledger that holds the next record.</summary>
    private async ValueTask<bool> BeginRunAsync(CancellationToken cancellationToken)
    {
        var (chain, link) = await journal.SearchAsync(Next, LinkOfAsync, cancellationToken).ConfigureAwait(false);
        _reader = await journal.OpenAsync(link.Id, cancellationToken).ConfigureAwait(false);
        if (_last?.Next < Next)
            _last = null; // an older manifest has led to an earlier ledger, all of which lies before the first record wanted
        if (_index is null || _ledger != link.Id)
            Enter(link.Id, Next == link.First ? new EntryId(0)
                : await journal.FindAsync(link.Id, _reader, Next, cancellationToken).ConfigureAwait(false));
        var isClosed = _reader.IsClosed; // before the last entry, which does not move once it is closed
        var last = _reader.LastAddConfirmed;
        if (_entry > last)
            return isClosed && link != chain.Manifest.Recent[^1]
                ? throw Hole(link, await chain.WholeAsync(cancellationToken).ConfigureAwait(false)) : false;
        if (_lastWanted is { } wanted && wanted.Ledger == link.Id && wanted.Entry >= _entry && wanted.Entry < last)
            last = wanted.Entry;
        _runBytes = Math.Min(RunBytes, StoreBytes);
        if (RunBytes < StoreBytes && journal.TypicalEntryBytes is > 0 and var typical)
            last = new EntryId(Math.Min(last.Value, _entry.Value + (RunBytes / typical)));
        (_run, _runToken) = (_reader.ReadAsync(_entry, last, cancellationToken).GetAsyncEnumerator(cancellationToken), cancellationToken);
        return true;
    }

    private static async ValueTask<(JournalChain Chain, JournalLedger Link)> LinkOfAsync(
        JournalChain chain, JournalOffset offset, CancellationToken cancellationToken) => offset < chain.Manifest.Start
        ? throw new DaybookException(ErrorCode.Truncated, $"Offset {offset} was truncated; the journal starts at {chain.Manifest.Start}.")
        : (chain, await chain.LedgerOfAsync(offset, cancellationToken).ConfigureAwait(false));

    private void Enter(LedgerId ledger, EntryId entry) => (_index, _ledger, _entry) = (journal.IndexOf(ledger), ledger, entry);

    /// <summary>Takes an entry in, unless all its records lie before the next one.</summary>
    private bool Take(JournalEntry entry)
    {
        var frame = entry.Frame;
        if (_last is { } last && (frame.First != last.Next || frame.Epoch < last.Epoch))
            throw new DaybookException(ErrorCode.Corrupted,
                $"Entry {entry.Entry} of ledger {entry.Ledger} starts at offset {frame.First} in epoch {frame.Epoch}, after " +
                $"offset {last.Next} in epoch {last.Epoch}.");
        if (frame.First > Next)
            throw new DaybookException(ErrorCode.Corrupted,
                $"Entry {entry.Entry} of ledger {entry.Ledger} starts at offset {frame.First}, where {Next} is expected.");
        if (_index is null || _ledger != entry.Ledger)
            Enter(entry.Ledger, default);
        (_last, _entry) = (frame, new EntryId(entry.Entry + 1L));
        _index!.Note(new EntryId(entry.Entry), frame.First);
        var typical = journal.TypicalEntryBytes;
        journal.TypicalEntryBytes = typical == 0 ? entry.Data.Length : typical + ((entry.Data.Length - typical) / 8);
        _ahead = frame.Next > Next ? entry : null;
        return _ahead is not null;
    }

    private DaybookException Hole(JournalLedger link, JournalManifest manifest) => new(ErrorCode.Corrupted,
        $"Ledger {link.Id} ends before offset {Next}, but the next ledger starts at " +
        $"{manifest.Ledgers.First(ledger => ledger.First > Next).First}.");
}

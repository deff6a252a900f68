using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Daybook.Jobs;
using Daybook.Ledgers;

namespace Daybook.Core.Log;

/// <summary>Reads a chain of ledgers as one journal. Safe for many threads; each <see cref="JournalCursor"/> has one user.</summary>
/// <param name="store">Where the ledgers are.</param>
/// <param name="key">Names the journal in messages.</param>
/// <param name="manifest">The chain as it is known at first.</param>
/// <param name="pages">The older links; null where every manifest that it gets is whole.</param>
internal sealed class JournalReader(ILedgerStore store, string key, JournalManifest manifest, ChainPages? pages = null)
{
    public const long MostCacheBytes = 32 << 20;

    private const int MostIndexes = 4096;

    private readonly OpenLedgers _open = new(store);
    private readonly ConcurrentDictionary<LedgerId, LedgerIndex> _indexes = new();

    private JournalManifest _manifest = manifest;

    /// <summary>Where its ledgers are, and those beside the chain.</summary>
    public ILedgerStore Store => store;

    /// <summary>What is being appended here; empty where the journal is only read.</summary>
    public FreshEntries Fresh { get; } = new();

    /// <inheritdoc cref="MemoryShares.ReadAheadBytes"/>
    public int ReadAheadBytes { get; set; } = 8 << 20;

    /// <summary>What an owner has replayed last, where the first command on an aggregate probably finds its latest events. It is cleared
    /// some seconds after the takeover, when the aggregates in use have been read.</summary>
    public EntryCache Replayed { get; } = new();

    /// <summary>The limit for the idle cursors of its feed, and for a batch without a grant.</summary>
    public long CacheBytes { get; set; } = MostCacheBytes;

    /// <summary>Counts the reads of its feed that bring no grant; null outside an open book.</summary>
    public MemoryHolder? Holder { get; set; }

    /// <summary>Is moved past the entries that feeds read; null if it is past them anyway.</summary>
    public SequenceClock? Clock { get; set; }

    /// <summary>What the idle cursors of its feed hold.</summary>
    public long IdleBytes { get; set; }

    /// <summary>A moving average over the entries that cursors have read; 0 before the first.</summary>
    public int TypicalEntryBytes { get; set; }

    /// <summary>Called for each entry that a takeover replays or restores, to show its progress; null at other times.</summary>
    public Action? EntryRead { get; set; }

    /// <summary>The chain as it is known now.</summary>
    public JournalManifest Manifest
    {
        get => Volatile.Read(ref _manifest);
        set => Volatile.Write(ref _manifest, value);
    }

    /// <summary>Switches to a manifest that another process has written.</summary>
    /// <returns>Whether the chain continues in a new ledger.</returns>
    public bool Follow(ReadOnlySpan<byte> stored)
    {
        var (known, now) = (Manifest, JournalManifest.Parse(key, stored));
        Manifest = now;
        return now.Recent is [.., var last] && (known.Recent is not [.., var before] || before.Id != last.Id);
    }

    /// <summary>Tells the owner that a derived ledger could not be read; see <see cref="DamageReports"/>.</summary>
    public ValueTask ReportDamageAsync(LedgerId ledger, CancellationToken cancellationToken) =>
        pages is null ? default : DamageReports.AddAsync(pages.Coordinator, key, ledger, cancellationToken);

    /// <summary>Searches the chain. If a page was replaced meanwhile, it searches the manifest that is known by then.</summary>
    public async ValueTask<T> SearchAsync<TArgument, T>(
        TArgument argument, Func<JournalChain, TArgument, CancellationToken, ValueTask<T>> search, CancellationToken cancellationToken)
    {
        while (true)
        {
            var known = Manifest;
            try
            {
                return await search(new JournalChain(known, pages), argument, cancellationToken).ConfigureAwait(false);
            }
            catch (DaybookException e) when (e.Code == ErrorCode.NoSuchLedger && !ReferenceEquals(known, Manifest))
            {
                continue;
            }
        }
    }

    /// <summary>A link of the chain; null for one that was truncated or never was in it.</summary>
    public async ValueTask<JournalLedger?> FindLinkAsync(LedgerId ledger, CancellationToken cancellationToken) =>
        (await SearchAsync(ledger, static (chain, id, token) => chain.FindAsync(id, token), cancellationToken).ConfigureAwait(false))?.Link;

    /// <summary>The manifest with all of its links.</summary>
    public ValueTask<JournalManifest> WholeAsync(CancellationToken cancellationToken) =>
        SearchAsync(0, static (chain, _, token) => chain.WholeAsync(token), cancellationToken);

    /// <summary>Reads entries of one ledger, both ends included; used to follow locations.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.Truncated"/> when its ledger was truncated.</exception>
    public async ValueTask<List<JournalEntry>> ReadAsync(LedgerId ledger, uint first, uint last, CancellationToken cancellationToken)
    {
        await ExpectKeptAsync(ledger, cancellationToken).ConfigureAwait(false);
        if (Replayed.Find(ledger, first, last) is { } replayed // a standby may have replayed a ledger before it was rewritten
            && await StoredOfAsync(ledger, cancellationToken).ConfigureAwait(false) == ledger)
            return replayed;
        var reader = await OpenAsync(ledger, cancellationToken).ConfigureAwait(false);
        try
        {
            if (first == last)
                return [Verified(ledger, await reader.ReadAsync(new EntryId(last), cancellationToken).ConfigureAwait(false))];
            var entries = new List<JournalEntry>((int)(last - first + 1));
            await foreach (var entry in reader.ReadAsync(new EntryId(first), new EntryId(last), cancellationToken).ConfigureAwait(false))
                entries.Add(Verified(ledger, entry));
            return entries;
        }
        catch (DaybookException e) when (e.Code == ErrorCode.NoSuchLedger)
        {
            if (await HasMovedAsync(ledger, reader.Id, cancellationToken).ConfigureAwait(false))
                return await ReadAsync(ledger, first, last, cancellationToken).ConfigureAwait(false);
            await ExpectKeptAsync(ledger, cancellationToken).ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>The stored number of a durable record; the default value if it has none, or was truncated.</summary>
    public async ValueTask<SequenceNumber> NumberAtAsync(JournalOffset offset, CancellationToken cancellationToken) =>
        offset < Manifest.Start ? default : await ReadAsync(offset, offset.Plus(1), cancellationToken)
            .Select(entry => entry.NumberAt(offset)).FirstOrDefaultAsync(cancellationToken).ConfigureAwait(false);

    /// <summary>Reads the entries that hold the records from one offset to before another.</summary>
    /// <exception cref="DaybookException">As for <see cref="JournalCursor.ReadAsync"/>.</exception>
    public async IAsyncEnumerable<JournalEntry> ReadAsync(
        JournalOffset from, JournalOffset end, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var cursor = new JournalCursor(this, from);
        await using var disposing = cursor.ConfigureAwait(false);
        while (await cursor.ReadAsync(end, cancellationToken).ConfigureAwait(false) is { } entry)
            yield return entry;
    }

    /// <summary>Opens the ledger that has the records of a link of the chain.</summary>
    public async ValueTask<ILedgerReader> OpenAsync(LedgerId ledger, CancellationToken cancellationToken)
    {
        var stored = await StoredOfAsync(ledger, cancellationToken).ConfigureAwait(false);
        try
        {
            return await _open.OpenAsync(stored, cancellationToken).ConfigureAwait(false);
        }
        catch (DaybookException e) when (e.Code == ErrorCode.NoSuchLedger)
        {
            if (!await HasMovedAsync(ledger, stored, cancellationToken).ConfigureAwait(false))
                throw;
            return await OpenAsync(ledger, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Whether a stored ledger is gone because its link was rewritten: another one has the same entries (invariant K6).</summary>
    public async ValueTask<bool> HasMovedAsync(LedgerId ledger, LedgerId stored, CancellationToken cancellationToken) =>
        await StoredOfAsync(ledger, cancellationToken).ConfigureAwait(false) != stored;

    /// <summary>Takes a closed ledger that was opened elsewhere. A reader that was here before may not know its end.</summary>
    /// <param name="opened">The ledger.</param>
    /// <param name="last">Where its last entry begins, near which a replay begins.</param>
    public void Keep(ILedgerReader opened, JournalOffset last)
    {
        _open.Close(opened.Id);
        _open.Keep(opened);
        IndexOf(opened.Id).Note(opened.LastAddConfirmed, last);
    }

    public LedgerIndex IndexOf(LedgerId ledger)
    {
        if (!_indexes.ContainsKey(ledger) && _indexes.Count >= MostIndexes)
            _indexes.Clear();
        return _indexes.GetOrAdd(ledger, static _ => new LedgerIndex());
    }

    /// <summary>Lets go of a ledger that is about to be deleted.</summary>
    public void Forget(LedgerId ledger)
    {
        _open.Close(ledger);
        _indexes.TryRemove(ledger, out _);
        Replayed.Clear(); // it may have events that have just expired
        Fresh.Clear();
    }

    /// <summary>
    /// An entry at or a little before an offset. Where nobody has read yet the search reads entries, once:
    /// it notes in the index what it finds.
    /// </summary>
    public async ValueTask<EntryId> FindAsync(LedgerId ledger, ILedgerReader reader, JournalOffset offset,
        CancellationToken cancellationToken)
    {
        var index = IndexOf(ledger);
        var (low, high) = index.Around(offset, reader.LastAddConfirmed);
        while (index.Between(low, high) is { } middle)
        {
            var entry = Verified(ledger, await reader.ReadAsync(new EntryId(middle), cancellationToken).ConfigureAwait(false));
            var first = entry.Frame.First;
            index.Note(new EntryId(middle), first);
            (low, high) = first <= offset ? (middle, high) : (low, middle);
        }
        return new EntryId(low);
    }

    /// <summary>An entry whose frame is right.</summary>
    public static JournalEntry Verified(LedgerId ledger, LedgerEntry entry)
    {
        Job.Heartbeat();
        return new(ledger, (uint)entry.Id.Value, EntryFrame.Open(entry.Data.Span, ledger, entry.Id), SparseEntry.Fill(entry.Data));
    }

    private async ValueTask<LedgerId> StoredOfAsync(LedgerId ledger, CancellationToken cancellationToken) =>
        (await FindLinkAsync(ledger, cancellationToken).ConfigureAwait(false))?.Stored ?? ledger;

    private async ValueTask ExpectKeptAsync(LedgerId ledger, CancellationToken cancellationToken)
    {
        if (Manifest.Start.Value > 0 && await FindLinkAsync(ledger, cancellationToken).ConfigureAwait(false) is null)
            throw new DaybookException(
                ErrorCode.Truncated,
                $"The record lies in ledger {ledger}, which was truncated; the journal '{key}' starts at offset {Manifest.Start}.");
    }
}

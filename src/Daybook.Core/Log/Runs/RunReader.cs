using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Daybook.Ledgers;

namespace Daybook.Core.Log;

/// <summary>Reads one run, and keeps its ledger open. Safe for many threads.</summary>
internal sealed class RunReader(ILedgerStore ledgers, RunLayout layout)
{
    /// <summary>Loading this much of a filter costs about as much as one lookup without it.</summary>
    private const int FilterBytesPerLookup = 16 * 1024;

    private const int FewLookups = 4;

    private volatile ILedgerReader? _ledger;
    private long _lookups;
    private volatile bool _isDamaged;
    private volatile bool _wantsFilter;

    /// <summary>Whether a read has failed in a way that no retry will fix.</summary>
    public bool IsDamaged => _isDamaged;

    /// <summary>Whether lookups have cost as much as loading the filter, or are expected to.</summary>
    public bool IsWorthFilter => _wantsFilter || Volatile.Read(ref _lookups) > FewLookups + layout.Filter / FilterBytesPerLookup;

    private JournalReader? Journal { get; init; }

    /// <summary>A reader that reports damage to the journal's owner.</summary>
    public static RunReader Reporting(JournalReader journal, RunLayout run) => new(journal.Store, run) { Journal = journal };

    /// <summary>The description in the last entry of a run; null if the run was not finished.</summary>
    public static async ValueTask<T?> ReadSummaryAsync<T>(
        ILedgerStore store, FoundLedger run, JsonTypeInfo<T> type, CancellationToken cancellationToken)
        where T : class
    {
        var reader = await store.OpenAsync(run.Id, cancellationToken).ConfigureAwait(false);
        var entry = JournalReader.Verified(run.Id, await reader.ReadAsync(run.Last, cancellationToken).ConfigureAwait(false));
        return entry.RecordAt(EntryFrame.HeaderBytes) is { Kind: RecordKind.RunSummary } summary
            ? JsonSerializer.Deserialize(summary.Body, type)
            : null;
    }

    public void MarkDamaged() => _isDamaged = true;

    public void WantFilter() => _wantsFilter = true;

    public void CountLookups(int count) => Interlocked.Add(ref _lookups, count);

    /// <summary>The items with a hash. It usually reads one entry.</summary>
    public async ValueTask<IReadOnlyList<RunItem>> FindAsync(ulong hash, CancellationToken cancellationToken)
    {
        List<RunItem>? found = null;
        CountLookups(1);
        for (var entry = RunLayout.RangeOf(hash, layout.Buckets); ; entry++)
        {
            var block = RunBlock.Of(await ReadAsync(entry, cancellationToken).ConfigureAwait(false));
            RunItem item;
            while (block.TryRead(out item) && item.Hash <= hash)
            {
                if (item.Hash == hash)
                    (found ??= []).Add(item);
            }
            if (item.Hash > hash || !block.Overflows)
                return found ?? (IReadOnlyList<RunItem>)[];
        }
    }

    /// <summary>All items, entry by entry.</summary>
    public IAsyncEnumerable<RunBlock> ReadAllAsync(CancellationToken cancellationToken) =>
        ReadAsync(0, layout.Entries - 1, cancellationToken).Select(RunBlock.Of);

    public async ValueTask<RunFilter> ReadFilterAsync(CancellationToken cancellationToken)
    {
        var (filter, at) = (new RunFilter(layout.Filter), 0);
        await foreach (var entry in ReadAsync(layout.Entries, null, cancellationToken).ConfigureAwait(false))
        {
            var part = RunBlock.BodyOf(entry, RecordKind.RunFilter);
            if (!part.Span.TryCopyTo(filter.Bytes[at..]))
                break;
            if ((at += part.Length) == layout.Filter)
                return filter;
        }
        _isDamaged = true;
        throw new DaybookException(ErrorCode.Corrupted, $"The filter in ledger {layout.Ledger} does not have {layout.Filter} bytes.");
    }

    public async ValueTask<JournalEntry> ReadAsync(int entry, CancellationToken cancellationToken)
    {
        try
        {
            var ledger = _ledger ?? await OpenAsync(cancellationToken).ConfigureAwait(false);
            var stored = await ledger.ReadAsync(new EntryId(entry), cancellationToken).ConfigureAwait(false);
            return JournalReader.Verified(layout.Ledger, stored);
        }
        catch (DaybookException e)
        {
            await NoteAsync(e, cancellationToken).ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Some entries, both ends included; up to the last one if no end is given.</summary>
    public async IAsyncEnumerable<JournalEntry> ReadAsync(int first, int? last, [EnumeratorCancellation] CancellationToken token)
    {
        var ledger = _ledger ?? await OpenOrNoteAsync(token).ConfigureAwait(false);
        var end = last is { } entry ? new EntryId(entry) : ledger.LastAddConfirmed;
        var entries = ledger.ReadAsync(new EntryId(first), end, token).GetAsyncEnumerator(token);
        await using var disposing = entries.ConfigureAwait(false);
        while (await NextAsync(entries, token).ConfigureAwait(false) is { } next)
            yield return next;
    }

    private async ValueTask<JournalEntry?> NextAsync(IAsyncEnumerator<LedgerEntry> entries, CancellationToken cancellationToken)
    {
        try
        {
            return await entries.MoveNextAsync().ConfigureAwait(false) ? JournalReader.Verified(layout.Ledger, entries.Current) : null;
        }
        catch (DaybookException e)
        {
            await NoteAsync(e, cancellationToken).ConfigureAwait(false);
            throw;
        }
    }

    private async ValueTask<ILedgerReader> OpenOrNoteAsync(CancellationToken cancellationToken)
    {
        try
        {
            return await OpenAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (DaybookException e)
        {
            await NoteAsync(e, cancellationToken).ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Rejects a ledger that has lost its end, so that a scan never takes a part of the run for all of it.</summary>
    private async ValueTask<ILedgerReader> OpenAsync(CancellationToken cancellationToken)
    {
        var ledger = await ledgers.OpenAsync(layout.Ledger, cancellationToken).ConfigureAwait(false);
        return _ledger = ledger.LastAddConfirmed.Value >= layout.Entries ? ledger
            : throw new DaybookException(ErrorCode.Corrupted, $"The run in ledger {layout.Ledger} is incomplete.");
    }

    private ValueTask NoteAsync(DaybookException failure, CancellationToken cancellationToken)
    {
        if (failure.Code is ErrorCode.Corrupted or ErrorCode.NoSuchLedger or ErrorCode.NoSuchEntry)
            _isDamaged = true;
        return Journal is null || !DerivedLedgers.IsLoss(failure) ? default : Journal.ReportDamageAsync(layout.Ledger, cancellationToken);
    }
}

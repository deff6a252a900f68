using Daybook.Ledgers;
using Daybook.Scheduling;

namespace Daybook.Core.Log;

/// <summary>Finds keys in one run of heads. Safe for many threads.</summary>
internal sealed class HeadRunReader(ILedgerStore ledgers, HeadRun run, HeadMemory memory)
{
    private readonly RunReader _ledger = new(ledgers, run.Layout);
    private readonly KeyPage?[] _pages = new KeyPage?[run.Root - run.Layout.Entries];
    private readonly AsyncLock _loading = new(memory.Scheduler);
    private volatile KeyPage? _root;
    private volatile HeadBlock? _last;
    private volatile RunFilter? _filter;

    public HeadRun Run => run;

    /// <summary>Null while it is not in memory.</summary>
    public RunFilter? Filter { get => _filter; set => _filter = value; }

    /// <summary>Whether it has its filter, or should load it.</summary>
    public bool WantsFilter => _filter is not null || _ledger.IsWorthFilter;

    /// <inheritdoc cref="RunReader.IsDamaged"/>
    public bool IsDamaged => _ledger.IsDamaged;

    public void MarkDamaged() => _ledger.MarkDamaged();

    public ValueTask<RunFilter> ReadFilterAsync(CancellationToken cancellationToken) => _ledger.ReadFilterAsync(cancellationToken);

    /// <summary>Counts toward loading the filter.</summary>
    public void CountLookups(int count)
    {
        if (_filter is null)
            _ledger.CountLookups(count);
    }

    /// <summary>The <see cref="KeyPage"/> or <see cref="HeadBlock"/> in an entry, if it is in memory. Of the blocks only the last one
    /// is kept, because new names that follow each other fall into the same.</summary>
    public object? Cached(int entry) =>
        entry >= run.Layout.Entries ? CachedPage(entry) : _last is { } last && last.Entry == entry ? last : null;

    /// <summary>Reads the <see cref="KeyPage"/> or <see cref="HeadBlock"/> in an entry.</summary>
    public async Task<object> LoadAsync(int entry, CancellationToken cancellationToken) => entry >= run.Layout.Entries
        ? await LoadPageAsync(entry, cancellationToken).ConfigureAwait(false)
        : _last = new HeadBlock(entry, BlockCompression.ItemsOf(await _ledger.ReadAsync(entry, cancellationToken).ConfigureAwait(false)));

    /// <summary>The entry that has a key, or would have it.</summary>
    public async ValueTask<int> EntryOfAsync(byte[] key, CancellationToken cancellationToken)
    {
        var entry = run.Root;
        for (var level = 0; level < run.Height; level++)
            entry = (CachedPage(entry) ?? await LoadPageAsync(entry, cancellationToken).ConfigureAwait(false)).EntryOf(key);
        return entry;
    }

    /// <summary>The items of some entries, both ends included.</summary>
    public async ValueTask<List<ReadOnlyMemory<byte>>> ReadAsync(int first, int last, CancellationToken cancellationToken) => first == last
        ? [BlockCompression.ItemsOf(await _ledger.ReadAsync(first, cancellationToken).ConfigureAwait(false))]
        : await _ledger.ReadAsync(first, last, cancellationToken).Select(BlockCompression.ItemsOf).ToListAsync(cancellationToken)
            .ConfigureAwait(false);

    private KeyPage? CachedPage(int entry) => entry == run.Root ? _root : Volatile.Read(ref _pages[entry - run.Layout.Entries]);

    /// <summary>The first commands after a takeover all need the root, which only one of them should read.</summary>
    private async ValueTask<KeyPage> LoadPageAsync(int entry, CancellationToken cancellationToken)
    {
        using var turn = entry == run.Root ? await _loading.EnterAsync(cancellationToken).ConfigureAwait(false) : null;
        if (CachedPage(entry) is { } loaded)
            return loaded;
        var stored = await _ledger.ReadAsync(entry, cancellationToken).ConfigureAwait(false);
        var page = new KeyPage(RunBlock.BodyOf(stored, RecordKind.RunKeys).Span);
        if (entry == run.Root)
            _root = page;
        else if (CachedPage(entry) is null)
            memory.Cache(_pages, entry - run.Layout.Entries, page);
        return page;
    }
}

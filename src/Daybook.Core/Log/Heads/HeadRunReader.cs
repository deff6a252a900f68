using System.Runtime.CompilerServices;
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
    private volatile Block? _last;
    private volatile RunFilter? _filter;

    public HeadRun Run => run;

    /// <summary>Null while it is not in memory.</summary>
    public RunFilter? Filter { get => _filter; set => _filter = value; }

    /// <summary>Whether it has its filter, or should load it.</summary>
    public bool WantsFilter => _filter is not null || _ledger.IsWorthFilter;

    /// <inheritdoc cref="RunReader.IsDamaged"/>
    public bool IsDamaged => _ledger.IsDamaged;

    public ValueTask<RunFilter> ReadFilterAsync(CancellationToken cancellationToken) => _ledger.ReadFilterAsync(cancellationToken);

    /// <returns>The default value if the run does not have the stream.</returns>
    public async ValueTask<StoredHead> FindAsync(byte[] name, CancellationToken cancellationToken)
    {
        if (_filter is null)
            _ledger.CountLookup();
        var entry = await EntryOfAsync(name, cancellationToken).ConfigureAwait(false);
        if (_last is not { } block || block.Entry != entry) // new names that follow each other fall into one entry
            _last = block = new Block(entry, RunBlock.ItemsOf(await _ledger.ReadAsync(entry, cancellationToken).ConfigureAwait(false)));
        return Find(new KeyedBlock(block.Items), name);
    }

    /// <summary>The entry that has a key, or would have it.</summary>
    public async ValueTask<int> EntryOfAsync(byte[] key, CancellationToken cancellationToken)
    {
        var entry = run.Root;
        for (var level = 0; level < run.Height; level++)
            entry = (Cached(entry) ?? await LoadAsync(entry, cancellationToken).ConfigureAwait(false)).EntryOf(key);
        return entry;
    }

    /// <summary>The items of some entries, both ends included.</summary>
    public async ValueTask<List<ReadOnlyMemory<byte>>> ReadAsync(int first, int last, CancellationToken cancellationToken) => first == last
        ? [RunBlock.ItemsOf(await _ledger.ReadAsync(first, cancellationToken).ConfigureAwait(false))]
        : await _ledger.ReadAsync(first, last, cancellationToken).Select(RunBlock.ItemsOf).ToListAsync(cancellationToken)
            .ConfigureAwait(false);

    [SkipLocalsInit]
    private static StoredHead Find(KeyedBlock block, ReadOnlySpan<byte> name)
    {
        Span<byte> key = stackalloc byte[HeadKeys.MostBytes];
        while (block.TryRead(key, out var length, out var value) && key[..length].SequenceCompareTo(name) is var order and <= 0)
        {
            if (order == 0)
                return StoredHead.Read(value);
        }
        return default;
    }

    private KeyPage? Cached(int entry) => entry == run.Root ? _root : Volatile.Read(ref _pages[entry - run.Layout.Entries]);

    /// <summary>The first commands after a takeover all need the root, which only one of them should read.</summary>
    private async ValueTask<KeyPage> LoadAsync(int entry, CancellationToken cancellationToken)
    {
        using var turn = entry == run.Root ? await _loading.EnterAsync(cancellationToken).ConfigureAwait(false) : null;
        if (Cached(entry) is { } loaded)
            return loaded;
        var stored = await _ledger.ReadAsync(entry, cancellationToken).ConfigureAwait(false);
        var page = new KeyPage(RunBlock.BodyOf(stored, RecordKind.RunKeys).Span);
        if (entry == run.Root)
            _root = page;
        else if (Cached(entry) is null)
            memory.Cache(_pages, entry - run.Layout.Entries, page);
        return page;
    }

    private sealed record Block(int Entry, ReadOnlyMemory<byte> Items);
}

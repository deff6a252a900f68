using BitFaster.Caching.Lfu;
using BitFaster.Caching.Scheduler;
using Daybook.Scheduling;
using Daybook.Tiering.Copies;

namespace Daybook.Tiering.Reading;

/// <summary>
/// The pages of copied ledgers: from memory, else from the disk tier, else from the under-store. All that comes from below is verified
/// (invariant K1). Pages have one size, so their number bounds the memory; which of them stay is decided by how often they are used, so one
/// replay does not push out what is hot (K7). In a cluster each object is cached by one process, and the others read it from there.
/// </summary>
internal sealed class LedgerPages(LedgerCopies copies, IUnderStore under, DiskTier? disk, ICachePeers? peers, int capacity,
    Scheduler scheduler)
{
    private const int Index = -1;

    /// <summary>What was damaged on the way is right the next time.</summary>
    private const int MaxReads = 2;

    private readonly ConcurrentLfu<PageKey, byte[]> _memory = new(Environment.ProcessorCount, capacity, new ForegroundScheduler(),
        EqualityComparer<PageKey>.Default);
    private readonly SharedLoads<(PageKey First, int Count, bool AsksPeers), byte[][]> _loading = new(scheduler);

    /// <summary>How much is in memory.</summary>
    public long MemoryBytes => _memory.Sum(page => (long)page.Value.Length);

    public long MostBytes { get; } = (long)capacity * PageIndex.PageBytes;

    /// <summary>The index of a ledger.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.NoSuchLedger"/> when it was deleted.</exception>
    public async ValueTask<PageIndex> GetIndexAsync(LedgerId ledger, CancellationToken cancellationToken)
    {
        var key = new PageKey(ledger, Index);
        if (_memory.TryGet(key, out var known))
            return new PageIndex(known);
        var loaded = await _loading.GetAsync((key, 1, false), () => LoadIndexAsync(key, cancellationToken),
            cancellationToken).ConfigureAwait(false);
        return new PageIndex(loaded[0]);
    }

    /// <summary>Pages that follow each other, within one object.</summary>
    /// <param name="ledger">The ledger.</param>
    /// <param name="copy">Where it is.</param>
    /// <param name="index">Its index.</param>
    /// <param name="first">The first page.</param>
    /// <param name="count">How many.</param>
    /// <param name="keeps">Whether they are likely to be read again. Those of a replay are not, and stay out of memory.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    public ValueTask<byte[][]> GetAsync(
        LedgerId ledger, LedgerCopy copy, PageIndex index, int first, int count, bool keeps, CancellationToken cancellationToken) =>
        GetAsync(new CachedPages(ledger, first / PageIndex.PagesPerObject, first, count, keeps), copy, index, asksPeers: peers is not null,
            cancellationToken);

    /// <summary>Reads pages for another process. It asks no third one, even if the two disagree about who caches what.</summary>
    public async ValueTask<byte[]> ServeAsync(CachedPages wanted, CancellationToken cancellationToken)
    {
        var copy = await copies.FindAsync(wanted.Ledger, cancellationToken).ConfigureAwait(false)
            ?? throw Ledgers.LedgerErrors.NoSuchLedger(wanted.Ledger);
        var index = await GetIndexAsync(wanted.Ledger, cancellationToken).ConfigureAwait(false);
        var pages = await GetAsync(wanted, copy, index, asksPeers: false, cancellationToken).ConfigureAwait(false);
        return pages.Length == 1 ? pages[0] : [.. pages.SelectMany(static page => page)];
    }

    /// <summary>Removes all that is kept of a ledger.</summary>
    public void Forget(LedgerId ledger, LedgerCopy copy)
    {
        foreach (var key in _memory.Keys.Where(key => key.Ledger == ledger))
            _memory.TryRemove(key);
        disk?.ForgetAll(copy.Objects);
    }

    private async ValueTask<byte[][]> GetAsync(CachedPages wanted, LedgerCopy copy, PageIndex index, bool asksPeers,
        CancellationToken cancellationToken)
    {
        if (TryGet(wanted) is { } known)
            return known;
        return await _loading.GetAsync(
            (new PageKey(wanted.Ledger, wanted.First), wanted.Count, asksPeers),
            () => LoadAsync(wanted, copy, index, asksPeers, cancellationToken), cancellationToken)
            .ConfigureAwait(false);
    }

    private byte[][]? TryGet(CachedPages wanted)
    {
        var pages = new byte[wanted.Count][];
        for (var i = 0; i < pages.Length; i++)
        {
            if (!_memory.TryGet(new PageKey(wanted.Ledger, wanted.First + i), out pages[i]!))
                return null;
        }
        return pages;
    }

    private async ValueTask<byte[][]> LoadIndexAsync(PageKey key, CancellationToken cancellationToken)
    {
        if (_memory.TryGet(key, out var known))
            return [known];
        var copy = await copies.FindAsync(key.Ledger, cancellationToken).ConfigureAwait(false)
            ?? throw Ledgers.LedgerErrors.NoSuchLedger(key.Ledger);
        var index = new byte[copy.IndexBytes];
        await ReadAsync(copy.IndexName, index.Length, 0, index, bytes => PageIndex.BelongsTo(copy, bytes),
            cancellationToken).ConfigureAwait(false);
        _memory.AddOrUpdate(key, index);
        return [index];
    }

    private async ValueTask<byte[][]> LoadAsync(CachedPages wanted, LedgerCopy copy, PageIndex index, bool asksPeers,
        CancellationToken cancellationToken)
    {
        if (TryGet(wanted) is { } known)
            return known;
        var pages = new byte[wanted.Count][];
        if (asksPeers && await peers!.ReadAsync(wanted, cancellationToken).ConfigureAwait(false) is { } cached
            && TryCut(cached, wanted.First, index, pages))
            return pages;
        var start = wanted.Object * PageIndex.PagesPerObject;
        var offset = (wanted.First - start) * PageIndex.PageBytes;
        var length = ((wanted.Count - 1) * PageIndex.PageBytes) + index.LengthOf(wanted.First + wanted.Count - 1);
        var whole = (int)Math.Min(PageIndex.PagesPerObject * PageIndex.PageBytes, index.Bytes - ((long)start * PageIndex.PageBytes));
        var buffer = BufferPool<byte>.Instance.Rent(length);
        try
        {
            await ReadAsync(
                copy.NameOf(wanted.Object), whole, offset, buffer.AsMemory(0, length), bytes => TryCut(bytes, wanted.First, index, pages),
                cancellationToken)
                .ConfigureAwait(false);
        }
        finally
        {
            BufferPool<byte>.Instance.Return(buffer);
        }
        for (var i = 0; wanted.Keeps && i < pages.Length; i++)
            _memory.AddOrUpdate(new PageKey(wanted.Ledger, wanted.First + i), pages[i]);
        return pages;
    }

    /// <returns>Whether these are the pages that were copied.</returns>
    private static bool TryCut(ReadOnlySpan<byte> bytes, int first, PageIndex index, byte[][] pages)
    {
        for (var i = 0; i < pages.Length; i++)
        {
            var length = index.LengthOf(first + i);
            if (bytes.Length < length)
                return false;
            pages[i] = bytes[..length].ToArray();
            if (!index.Verifies(first + i, pages[i]))
                return false;
            bytes = bytes[length..];
        }
        return true;
    }

    /// <summary>Reads from the disk tier, and from the under-store if that has other bytes than were copied.</summary>
    private async ValueTask ReadAsync(
        string name, int whole, long offset, Memory<byte> destination, Func<ReadOnlySpan<byte>, bool> verify,
        CancellationToken cancellationToken)
    {
        if (disk is not null)
        {
            var cached = await disk.ReadAsync(name, whole, offset, destination, cancellationToken).ConfigureAwait(false);
            if (cached == destination.Length && verify(destination.Span))
                return;
            disk.Forget(name);
        }
        for (var reads = 1; ; reads++)
        {
            var read = await under.ReadAsync(name, offset, destination, cancellationToken).ConfigureAwait(false);
            if (read == destination.Length && verify(destination.Span))
                return;
            if (reads == MaxReads)
                throw UnderStoreErrors.Damaged(under.Place, name);
        }
    }

    private readonly record struct PageKey(LedgerId Ledger, int Page);
}

using System.Runtime.CompilerServices;
using Daybook.Ledgers;

namespace Daybook.Core.Log;

/// <summary>Keeps the runs of a <see cref="HeadIndex"/> open while they are merged, with the filters that are worth their memory. Safe for
/// many threads.</summary>
/// <param name="ledgers">Where the runs are.</param>
/// <param name="index">The index as it is known at each moment.</param>
/// <param name="memory">Bounds the filters, pages and reads.</param>
internal sealed class OpenHeads(ILedgerStore ledgers, Func<HeadIndex?> index, HeadMemory memory) : IDisposable
{
    private readonly Lock _lock = new();
    private volatile HeadRuns _current = HeadRuns.None;
    private volatile bool _isFilterMissing;
    private long _claimed;
    private bool _isDisposed;

    /// <summary>Learns of the merges of another process, after a run was not found; null if this one owns the index.</summary>
    public Func<CancellationToken, ValueTask>? Reload { get; init; }

    /// <summary>Tells the owner of a damaged run; null if this process owns the index.</summary>
    public Func<LedgerId, CancellationToken, ValueTask>? Report { get; init; }

    public HeadMemory Memory => memory;

    public HeadRuns Current => _current is var runs && ReferenceEquals(runs.Index, index()) ? runs : Refresh();

    /// <summary>Whether a filter that fits is missing, or a run has become worth its filter since the budget was divided.</summary>
    public bool MayLoadFilter => _isFilterMissing || Wanted() > Volatile.Read(ref _claimed);

    /// <summary>Follows the index, and drops the filters that no longer fit. It never follows an index that has dropped a damaged run,
    /// which would deny that its streams exist.</summary>
    /// <param name="written">A run that was just written.</param>
    /// <param name="filter">Its filter, which is kept if it fits.</param>
    public HeadRuns Refresh(HeadRun? written = null, RunFilter? filter = null)
    {
        lock (_lock)
        {
            if (index() is var now && !ReferenceEquals(now, _current.Index) && _current.Index?.IsContinuedBy(now) != false)
            {
                _current = new HeadRuns(now, [.. (now?.Runs ?? []).Reverse().Select(run =>
                    _current.All.FirstOrDefault(open => open.Run == run) ?? new HeadRunReader(ledgers, run, memory))]);
            }
            _current.All.FirstOrDefault(open => open.Run == written)?.Filter = filter;
            Fit();
            return _current;
        }
    }

    /// <summary>Loads one filter that is wanted and fits.</summary>
    /// <returns>False if there is none.</returns>
    public async ValueTask<bool> LoadFilterAsync(CancellationToken cancellationToken)
    {
        HeadRunReader? missing;
        lock (_lock)
            missing = Fit();
        if (missing is null)
            return false;
        try
        {
            Refresh(missing.Run, await missing.ReadFilterAsync(cancellationToken).ConfigureAwait(false));
        }
        catch (DaybookException) when (!Current.All.Contains(missing))
        {
            // The run was merged meanwhile.
        }
        return true;
    }

    /// <returns>A complete head, with version 0 if there is no such stream.</returns>
    public async ValueTask<StoredHead> FindAsync(string name, CancellationToken cancellationToken) =>
        (await FindAsync([name], cancellationToken).ConfigureAwait(false))[0];

    /// <inheritdoc cref="HeadRuns.FindAsync"/>
    public ValueTask<StoredHead[]> FindAsync(string[] names, CancellationToken cancellationToken) =>
        ReadAsync(names, static (runs, names, token) => runs.FindAsync(names, token), cancellationToken);

    /// <summary>Looks up the heads of some streams that a table lacks, together. Nobody else may use the table. Heads that stay unchanged
    /// may leave it at the next call.</summary>
    public async ValueTask ResolveAsync(StreamTable table, IEnumerable<string> names, CancellationToken cancellationToken)
    {
        if (!table.IsPartial)
            return;
        if (table.Count - table.Changes.Heads > table.Changes.Limit)
            table.ForgetIdle();
        if (MayLoadFilter)
            await LoadFilterAsync(cancellationToken).ConfigureAwait(false);
        StreamHead[] heads = [.. names.Select(table.GetOrAdd).Where(head => !head.IsResolved).Distinct()];
        await Task.WhenAll(heads.Chunk(Current.NamesPerLookup).Select(async batch =>
        {
            var found = await FindAsync(Array.ConvertAll(batch, head => head.Name), cancellationToken).ConfigureAwait(false);
            for (var i = 0; i < batch.Length; i++)
                batch[i].Resolve(found[i]);
        })).ConfigureAwait(false);
    }

    /// <summary>The streams of the runs and of a table that nobody changes, in the order of their names.</summary>
    public IAsyncEnumerable<NamedHead> ListAsync(StreamTable table, string prefix, CancellationToken cancellationToken) =>
        ListAsync(table, prefix, static last => last, cancellationToken);

    /// <summary>The same, but each page begins after the name that a function makes of the last one.</summary>
    public async IAsyncEnumerable<NamedHead> ListAsync(
        StreamTable table, string prefix, Func<string, string> after, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var newer = table.Unstored(new NameRange(prefix, null, int.MaxValue));
        for (var (range, taken) = (new NameRange(prefix, null), 0); ;)
        {
            var page = await ListAsync(range, newer.GetRange(taken, Math.Min(range.Most, newer.Count - taken)), cancellationToken)
                .ConfigureAwait(false);
            foreach (var stream in page)
                yield return stream;
            if (page.Count < range.Most)
                yield break;
            for (range = range with { After = after(page[^1].Name) }; taken < newer.Count && !range.Includes(newer[taken].Name);)
                taken++;
        }
    }

    /// <inheritdoc cref="HeadRuns.ListAsync"/>
    public ValueTask<List<NamedHead>> ListAsync(NameRange range, IReadOnlyList<NamedHead> newer, CancellationToken cancellationToken) =>
        ReadAsync((range, newer), static (runs, page, token) => runs.ListAsync(page.range, page.newer, token), cancellationToken);

    /// <summary>Reads the runs, and starts again if one was replaced meanwhile.</summary>
    public async ValueTask<T> ReadAsync<TArgument, T>(
        TArgument argument, Func<HeadRuns, TArgument, CancellationToken, ValueTask<T>> read, CancellationToken cancellationToken)
    {
        using var turn = await memory.Lookups.EnterAsync(cancellationToken).ConfigureAwait(false);
        while (true)
        {
            var runs = Current;
            try
            {
                return await read(runs, argument, cancellationToken).ConfigureAwait(false);
            }
            catch (DaybookException e)
            {
                if (e.Code == ErrorCode.NoSuchLedger && Reload is { } reload)
                    await reload(cancellationToken).ConfigureAwait(false);
                if (!runs.All.All(Current.All.Contains))
                    continue;
                if (Report is { } report && runs.All.LastOrDefault(open => open.IsDamaged) is { } damaged)
                    await report(damaged.Run.Layout.Ledger, cancellationToken).ConfigureAwait(false);
                throw;
            }
        }
    }

    /// <summary>Gives the memory of its filters back to the budget.</summary>
    public void Dispose()
    {
        lock (_lock)
        {
            _isDisposed = true;
            Fit();
        }
    }

    private long Wanted()
    {
        var (bytes, runs) = (0L, _current.All);
        for (var i = 0; i < runs.Count && !_isDisposed; i++)
            bytes += runs[i].WantsFilter ? runs[i].Run.Layout.Filter : 0;
        return bytes;
    }

    /// <returns>The newest run that should load its filter.</returns>
    private HeadRunReader? Fit()
    {
        var wanted = Wanted();
        var (left, missing) = (memory.Filters.Claim(_claimed, wanted), default(HeadRunReader));
        _claimed = wanted;
        foreach (var open in _current.All.Where(open => open.WantsFilter && open.Run.Layout.Filter > 0))
        {
            if (open.Run.Layout.Filter > left)
                open.Filter = null;
            else if ((left -= open.Run.Layout.Filter) >= 0 && open is { Filter: null, IsDamaged: false })
                missing ??= open;
        }
        _isFilterMissing = missing is not null;
        return missing;
    }
}

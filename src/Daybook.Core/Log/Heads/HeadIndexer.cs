using System.Text.Json;
using Daybook.Ledgers;

namespace Daybook.Core.Log;

/// <summary>Writes and merges the runs of a <see cref="HeadIndex"/>. One flush runs at a time; merges may run beside it and beside each
/// other. A run counts only once the manifest names it.</summary>
internal sealed class HeadIndexer : IDisposable
{
    /// <summary>A merge up to this size takes a fraction of a second.</summary>
    public const long SmallMerge = 16L << 20;

    private readonly Lock _choosing = new();
    private readonly HashSet<HeadRun> _merging = [];
    private readonly IHeadStore _store;

    public HeadIndexer(IHeadStore store, HeadMemory memory) =>
        (_store, Open) = (store, new OpenHeads(store.Ledgers, () => store.Manifest.Heads, memory));

    public OpenHeads Open { get; }

    /// <summary>The <see cref="HeadIndex.End"/>.</summary>
    public JournalOffset End => _store.Manifest.HeadsEnd;

    /// <summary>Adds a run. All that it shows must be durable.</summary>
    public async ValueTask WriteAsync(HeadFlush flush, CancellationToken cancellationToken)
    {
        if (flush.Heads.Count == 0 && !(_store.Manifest.Heads?.End.Value == 0 && flush.End.Value > 0)) // that completes a conversion
            return;
        var index = _store.Manifest.Heads ?? new HeadIndex(Open.Memory.Scheduler.NewRandom().NextInt64(), []);
        var number = (index.Runs is [.., var newest] ? newest.Last : 0) + 1;
        await WriteAsync(index, new HeadRun(number, number, flush.End), flush.Heads.Count,
            writer => flush.WriteAsync(writer, Open, cancellationToken), cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Empties a table that nobody else uses into the index, and does the merges that this makes due.</summary>
    /// <param name="table">The table.</param>
    /// <param name="end">The <see cref="HeadRun.End"/>.</param>
    /// <param name="cancellationToken">Stops it.</param>
    /// <returns>The <see cref="HeadIndex.End"/>.</returns>
    public async ValueTask<JournalOffset> SpillAsync(StreamTable table, JournalOffset end, CancellationToken cancellationToken)
    {
        var flush = new HeadFlush(table, end);
        await WriteAsync(flush, cancellationToken).ConfigureAwait(false);
        table.Release(flush.Last);
        table.ForgetIdle();
        while (flush.Heads.Count > 0 && await MergeAsync(long.MaxValue, cancellationToken).ConfigureAwait(false))
            cancellationToken.ThrowIfCancellationRequested();
        return End;
    }

    /// <summary>Does one merge.</summary>
    /// <returns>False if none is due.</returns>
    public async ValueTask<bool> MergeAsync(long mostBytes, CancellationToken cancellationToken)
    {
        if (Claim(mostBytes) is not ({ } index, [var newest, ..] inputs))
            return false;
        try
        {
            using var turn = inputs.Sum(input => input.Run.Layout.Bytes) <= SmallMerge ? null
                : await Open.Memory.LargeMerge.EnterAsync(cancellationToken).ConfigureAwait(false);
            var heads = await MergedHeads.OpenAsync(inputs, [], cancellationToken).ConfigureAwait(false);
            await WriteAsync(index, new HeadRun(inputs[^1].Run.First, newest.Run.Last, newest.Run.End),
                inputs.Sum(input => input.Run.Layout.Count), writer => heads.WriteAsync(writer, _store.Manifest.Start, cancellationToken),
                cancellationToken).ConfigureAwait(false);
            return true;
        }
        finally
        {
            lock (_choosing)
                _merging.ExceptWith(inputs.Select(input => input.Run));
        }
    }

    /// <summary>Replaces a run if an editor changes any of its items.</summary>
    /// <returns>False if the run is being merged, or was merged already.</returns>
    public async ValueTask<bool> TryEditAsync(HeadRunReader open, HeadEditor editor, CancellationToken cancellationToken)
    {
        lock (_choosing)
        {
            if (!Open.Current.All.Contains(open) || !_merging.Add(open.Run))
                return false;
        }
        try
        {
            var edit = new HeadRunEdit(open, editor);
            if (await edit.ChangesAnyAsync(cancellationToken).ConfigureAwait(false))
            {
                await WriteAsync(Open.Current.Index!, open.Run, open.Run.Layout.Count, writer => edit.WriteAsync(writer, cancellationToken),
                    cancellationToken).ConfigureAwait(false);
            }
            return true;
        }
        finally
        {
            lock (_choosing)
                _merging.Remove(open.Run);
        }
    }

    /// <summary>The index with only the run in a ledger, from its last entry; null if the run was not finished.</summary>
    public static ValueTask<HeadIndex?> ReadSummaryAsync(ILedgerStore store, FoundLedger run, CancellationToken cancellationToken) =>
        RunReader.ReadSummaryAsync(store, run, JournalManifestJson.Default.HeadIndex, cancellationToken);

    public void Dispose() => Open.Dispose();

    /// <returns>The runs to merge, newest first.</returns>
    private (HeadIndex? Index, HeadRunReader[] Inputs) Claim(long mostBytes)
    {
        lock (_choosing)
        {
            var (runs, manifest) = (Open.Current, _store.Manifest);
            var chosen = HeadMergePolicy.Choose(runs.Index?.Runs ?? [], CanJoin, mostBytes);
            _merging.UnionWith(chosen);
            return (runs.Index, [.. runs.All.Where(open => chosen.Contains(open.Run))]);

            // A truncated journal can be rewound only as far as its runs can, and its recovery point is read with the runs before it.
            bool CanJoin(HeadRun one, HeadRun next) => IsFree(one) && IsFree(next) && one.End <= next.End
                && !(manifest.Start.Value > 0 && manifest.RecoveryPoint?.Heads is { } point && one.End <= point && next.End > point);

            bool IsFree(HeadRun run) => !_merging.Contains(run) && !runs.All.Any(open => open.IsDamaged && open.Run == run);
        }
    }

    private async ValueTask WriteAsync(
        HeadIndex index, HeadRun run, long heads, Func<HeadRunWriter, ValueTask> fill, CancellationToken cancellationToken)
    {
        RunFilter? filter = null;
        var written = await _store.WriteAsync(FillAsync, cancellationToken).ConfigureAwait(false);
        await _store.CommitAsync(written, Add, () => Open.Refresh(run, filter)).ConfigureAwait(false);

        HeadIndex Add(HeadIndex? now)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return (now ?? index).With(run);
        }

        async ValueTask FillAsync(ILedgerWriter ledger)
        {
            using var entries = new RunWriter(ledger, _store.Manifest.Epoch, new RunSize(default, heads, Bytes: 0), Open.Memory.Scheduler);
            using var writer = new HeadRunWriter(entries, index.Key);
            await fill(writer).ConfigureAwait(false);
            var (layout, root, height) = await writer.EndAsync(cancellationToken).ConfigureAwait(false);
            (run, filter) = (run with { Layout = layout, Root = root, Height = height }, entries.Filter);
            var summary = JsonSerializer.SerializeToUtf8Bytes(index with { Runs = [run] }, JournalManifestJson.Default.HeadIndex);
            await entries.CloseAsync(summary, cancellationToken).ConfigureAwait(false);
        }
    }
}

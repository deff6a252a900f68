using Daybook.Core.Log;
using Daybook.Diagnostics;
using Daybook.Jobs;
using Daybook.Scheduling;
using Microsoft.Extensions.Logging;

namespace Daybook.Core.Partition;

/// <summary>Keeps the index of heads of one ownership up to date in the background, and tells the machine what it covers. It works in two
/// lanes, so that a long merge never delays a flush.</summary>
internal sealed partial class HeadWorker : IDisposable
{
    private readonly Lock _publishing = new();
    private readonly CancellationTokenSource _ended = new();
    private readonly PartitionId _partition;
    private readonly JournalHeads _store;
    private readonly PartitionServices _services;
    private readonly AsyncLock _flushing;
    private readonly AsyncLock _dropping;
    private readonly Job _flushes;
    private readonly Job _merges;
    private readonly Job _filters;
    private readonly ConditionLog _fails;
    private PartitionOwner? _owner;
    private (LedgerId Ledger, string Reason)? _kept; // so that not every failed lookup reads the journal

    public HeadWorker(PartitionId partition, Journal journal, PartitionServices services)
    {
        (_partition, _store, _services, _fails) = (partition, new JournalHeads(journal), services, new ConditionLog(services.Time));
        (Indexer, States, _flushing) = (new(_store, services.HeadMemory), new(services), new(services.Scheduler));
        _dropping = new(services.Scheduler);
        var jobs = new IndexJobs(services.Jobs, partition, FailedAsync, _ended.Token);
        _flushes = new IndexJobs(services.Jobs, partition, FlushFailedAsync, _ended.Token).Start("stream-index", FlushIfDueAsync);
        _merges = jobs.Start("stream-index-merge", token => MergeAsync(long.MaxValue, token));
        _filters = jobs.Start("stream-index-filters", Indexer.Open.LoadFilterAsync);
    }

    public HeadIndexer Indexer { get; }

    public InlineStates States { get; }

    public bool IsRunning => _flushes.IsBusy || _merges.IsBusy;

    /// <summary>Runs the replay of a takeover, and looks up the streams that an owner uses before it takes any request.</summary>
    public async ValueTask<PartitionState> PrepareAsync(Func<HeadIndexer, ValueTask<PartitionState>> replay, CancellationToken stopping)
    {
        await _store.DropAheadAsync(_partition).ConfigureAwait(false);
        PartitionState state;
        try
        {
            state = await _services.FilterLoader.ReplayAsync(() => replay(Indexer)).ConfigureAwait(false);
        }
        catch (DaybookException e) when (Indexer.Open.Current.All.Any(open => open.IsDamaged))
        {
            throw await ExplainAsync(e, stopping).ConfigureAwait(false);
        }
        var prepared = state.Prepared.Values.SelectMany(transaction => transaction.Writes).Select(write => write.Stream);
        foreach (var stream in state.Streams.IsPartial ? prepared.Append(_services.Map.OwnStreamOf(_partition)) : [])
        {
            if (state.Streams.GetOrAdd(stream.Value) is { IsResolved: false } head)
                head.Resolve((await FindAsync([head.Name], stopping).ConfigureAwait(false))[0]);
        }
        state.Heads = state.Streams.IsPartial ? Indexer.Open.Current : HeadRuns.None;
        return state;
    }

    public void Start(PartitionOwner owner)
    {
        _owner = owner;
        if (Indexer.Open.Current.Index is not null)
            _merges.Wake();
    }

    /// <summary>Starts a flush unless one is running.</summary>
    public void Wake() => _flushes.Wake();

    /// <summary>Called at intervals: other partitions may need a share of the memory.</summary>
    public void Tick()
    {
        if (_services.HeadMemory.Filters.IsExceeded)
            Indexer.Open.Refresh();
    }

    /// <summary>What the runs know of some streams.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.Unavailable"/>: they cannot be read.</exception>
    public ValueTask<StoredHead[]> FindAsync(string[] streams, CancellationToken cancellationToken) =>
        ReadAsync(streams, static (runs, names, token) => runs.FindAsync(names, token), cancellationToken);

    /// <inheritdoc cref="OpenHeads.ReadAsync"/>
    /// <exception cref="DaybookException"><see cref="ErrorCode.Unavailable"/>: they cannot be read.</exception>
    public async ValueTask<T> ReadAsync<TArgument, T>(
        TArgument argument, Func<HeadRuns, TArgument, CancellationToken, ValueTask<T>> read, CancellationToken cancellationToken)
    {
        try
        {
            var result = await Indexer.Open.ReadAsync(argument, read, cancellationToken).ConfigureAwait(false);
            if (!_filters.IsBusy && Indexer.Open.MayLoadFilter)
                _filters.Wake();
            return result;
        }
        catch (Exception e) when (e is not OperationCanceledException)
        {
            Log(e);
            throw await ExplainAsync(e, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Stores all dirty heads.</summary>
    /// <returns>The <see cref="HeadIndex.End"/>.</returns>
    public async ValueTask<JournalOffset> FlushAsync()
    {
        await FlushAsync(isOptional: false, _ended.Token).ConfigureAwait(false);
        _merges.Wake();
        return Indexer.End;
    }

    /// <summary>The same, for a caller that can do without. Never throws.</summary>
    public async Task TryFlushAsync()
    {
        try
        {
            await FlushAsync().ConfigureAwait(false);
        }
        catch (Exception e)
        {
            await FailedAsync(e).ConfigureAwait(false);
        }
    }

    /// <inheritdoc cref="HeadIndexer.TryEditAsync"/>
    public async ValueTask<bool> TryEditAsync(HeadRunReader run, HeadEditor editor, CancellationToken cancellationToken)
    {
        if (!await Indexer.TryEditAsync(run, editor, cancellationToken).ConfigureAwait(false))
            return false;
        Publish(flushed: null);
        _merges.Wake();
        return true;
    }

    /// <summary>Drops a damaged run and ends the ownership, so that the next one rebuilds the run.</summary>
    public async ValueTask RebuildAsync(LedgerId damaged, CancellationToken cancellationToken)
    {
        Indexer.Open.Current.All.FirstOrDefault(open => open.Run.Layout.Ledger == damaged)?.MarkDamaged();
        await DropDamagedAsync(checksAgain: true, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Completes when no background work is left, or what was cancelled has ended.</summary>
    public async Task IdleAsync()
    {
        await _flushes.IdleAsync().ConfigureAwait(false);
        await _merges.IdleAsync().ConfigureAwait(false);
    }

    /// <summary>Cancels the background work. The source has no timer, and work that is ending still looks at it.</summary>
    public void Dispose()
    {
        _ended.Cancel();
        Indexer.Dispose();
    }

    /// <summary>Small merges run in this lane too, so that flushes cannot outrun them.</summary>
    private async ValueTask<bool> FlushIfDueAsync(CancellationToken token)
    {
        await FlushAsync(isOptional: true, token).ConfigureAwait(false);
        if (_merges.IsBusy)
            await MergeAsync(HeadIndexer.SmallMerge, token).ConfigureAwait(false);
        _merges.Wake();
        return false;
    }

    private async ValueTask FlushAsync(bool isOptional, CancellationToken token)
    {
        var request = new FlushRequest(isOptional);
        try
        {
            using var turn = await _flushing.EnterAsync(token).ConfigureAwait(false);
            _owner!.Post(request);
            if (await request.Task.ConfigureAwait(false) is not { } flush)
                return;
            await States.AddAsync(flush).ConfigureAwait(false);
            await Indexer.WriteAsync(flush, token).ConfigureAwait(false);
            Publish(flush.Last);
            if (!States.HasHung)
                flush.Recycle();
        }
        catch (OperationCanceledException)
        {
            throw PartitionErrors.NoOwner(_partition, null);
        }
    }

    private async ValueTask<bool> MergeAsync(long mostBytes, CancellationToken token)
    {
        if (!await Indexer.MergeAsync(mostBytes, token).ConfigureAwait(false))
            return false;
        Publish(flushed: null);
        return true;
    }

    /// <summary>Under a lock, so that the machine never gets older runs after newer ones.</summary>
    private void Publish(long? flushed)
    {
        lock (_publishing)
            _owner!.Post(new HeadsChanged(Indexer.Open.Current, flushed));
    }

    /// <summary>The error for a read that has failed. A takeover that can never succeed fails for good.</summary>
    private async ValueTask<DaybookException> ExplainAsync(Exception failure, CancellationToken cancellationToken)
    {
        if (await DropDamagedAsync(checksAgain: false, cancellationToken).ConfigureAwait(false) is not { } kept)
            return PartitionErrors.HeadsUnreadable(_partition, failure);
        var code = _owner is null ? ErrorCode.Corrupted : ErrorCode.Unavailable;
        return PartitionErrors.HeadsLost(_partition, kept.Ledger, kept.Reason, code, failure);
    }

    /// <summary>Drops the oldest damaged run, once the records that replace it have been read. If those were truncated or are damaged too,
    /// the run stays, and lookups in its damaged part keep failing. Never throws.</summary>
    /// <returns>A run that cannot be rebuilt; null if there is none, or if the check has failed.</returns>
    private async ValueTask<(LedgerId Ledger, string Reason)?> DropDamagedAsync(bool checksAgain, CancellationToken cancellationToken)
    {
        if (_ended.IsCancellationRequested || Indexer.Open.Current.All.LastOrDefault(open => open.IsDamaged) is not { Run: var damaged })
            return null;
        var ledger = damaged.Layout.Ledger;
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(_ended.Token, cancellationToken);
        try
        {
            using var turn = await _dropping.EnterAsync(stop.Token).ConfigureAwait(false);
            if (!checksAgain && _kept?.Ledger == ledger)
                return _kept;
            if (await _store.WhyNeededAsync(_partition, ledger, stop.Token).ConfigureAwait(false) is { } reason)
                return _kept = (ledger, reason);
            if (!_ended.IsCancellationRequested && _store.Manifest.FindDerived(ledger) is not null)
                await DropAsync(damaged).ConfigureAwait(false);
        }
        catch (Exception e) // the next failed lookup or the repair job tries again
        {
            if (!stop.IsCancellationRequested)
                Log(e);
        }
        return null;
    }

    /// <summary>Takes a run and all later ones out of the manifest, and ends the ownership: the next one replays their records.</summary>
    private async ValueTask DropAsync(HeadRun damaged)
    {
        await _services.Scheduler.CancelAsync(_ended).ConfigureAwait(false); // no flush may continue the shorter index
        try
        {
            await _store.DropAsync(damaged).ConfigureAwait(false);
        }
        catch (DaybookException e)
        {
            Log(e);
        }
        _owner?.Stop(PartitionErrors.HeadsDamaged(_partition, damaged.Layout.Ledger));
    }

    private ValueTask FlushFailedAsync(Exception failure)
    {
        _owner!.Post(new FlushesPause());
        return FailedAsync(failure);
    }

    private async ValueTask FailedAsync(Exception failure)
    {
        if (failure is DaybookException { Code: ErrorCode.VersionMismatch } overtaken)
        {
            _owner?.Stop(overtaken); // there is a later owner (invariant J2)
            return;
        }
        Log(failure);
        await DropDamagedAsync(checksAgain: false, _ended.Token).ConfigureAwait(false);
    }

    private void Log(Exception failure)
    {
        if (!_ended.IsCancellationRequested && _fails.Observe(out _))
            LogFailed(_services.Logging.CreateLogger(LogCategories.Partitions), _partition, failure);
    }

    [LoggerMessage(1351, LogLevel.Warning, "The stream index of partition {Partition} could not be written or read")]
    private static partial void LogFailed(ILogger logger, PartitionId partition, Exception failure);
}

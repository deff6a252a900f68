using Daybook.Core.Consumers;
using Daybook.Core.Log;
using Daybook.Scheduling;

namespace Daybook.Projections;

/// <summary>Reads and decodes the batches of an ordered runner from one start to the next, and one batch ahead during a catch-up.</summary>
/// <param name="merge">The merge, which it disposes.</param>
/// <param name="projection">The name of the projection.</param>
/// <param name="heads">The ends of the journals.</param>
/// <param name="skips">Whether an operator has skipped an event.</param>
/// <param name="context">What it shares with other runners.</param>
internal sealed class OrderedReader(
    TransactionReader merge, string projection, OrderedHeads heads, Func<RecordedEvent, bool> skips, ProjectionRunnerContext context)
    : IAsyncDisposable
{
    /// <summary>How long a batch waits for further records that are known to exist.</summary>
    private static readonly TimeSpan s_patience = TimeSpan.FromMilliseconds(500);

    private readonly EventAudience _audience = EventAudience.In(context, projection);
    private readonly CancellationTokenSource _end = new();
    private readonly MemoryHolder _holder = context.HolderOf(projection);
    private OrderedCheckpoint _read = new(merge.Position);
    private Task<MergedBatch>? _reading;
    private BatchLease? _ofReading;
    private BatchLease? _ofLast;
    private int _room; // how many more events the batch that is being read takes
    private long _bytes;

    public required DocumentMemory Documents { get; init; }

    /// <summary>False if a partition may be behind the others.</summary>
    public required bool IsInOrder { init => _audience = value ? _audience.InOrderOf(merge.Position.Partitions) : _audience; }

    /// <inheritdoc cref="BatchSource.WasCut"/>
    public bool WasCut { get; private set; }

    public TransactionWait? Stall => merge.Stall;

    /// <summary>Whether records have arrived that are in no batch yet.</summary>
    public bool HasInput => merge.HasInput || _reading is { IsCompleted: true };

    /// <summary>Waits for the next batch. A call that is cancelled loses nothing.</summary>
    [Unsupervised("The runner's next read gets the result.")]
    public async Task<MergedBatch> ReadAsync(CancellationToken cancellationToken)
    {
        var batch = await (_reading ??= FetchAsync(_end.Token)).WaitAsync(cancellationToken).ConfigureAwait(false);
        Release();
        (_ofLast, _ofReading) = (_ofReading, null);
        var hasRoom = _holder.Share.Offer(0, MostBytes) == MostBytes;
        _reading = batch.Decoded.Poison is null && IsFarBehind && hasRoom ? FetchAsync(_end.Token) : null;
        return batch;
    }

    /// <summary>Returns the memory of the last batch, which the caller no longer has.</summary>
    public void Release() => _ofLast?.Dispose();

    public async ValueTask DisposeAsync()
    {
        await context.Scheduler.CancelAsync(_end).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await (_reading ?? Task.CompletedTask).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Release();
        _ofReading?.Dispose();
        await merge.DisposeAsync().ConfigureAwait(false);
        _end.Dispose();
    }

    private TimeProvider Time => context.Scheduler.RunningClock(context.Time);

    private long MostBytes => _holder.Share.Size / 4;

    private bool IsFarBehind => heads.Behind(_read) >= context.Options.BatchRecords;

    /// <summary>A run has only what the merge holds in memory, so a batch joins runs until it has what the journals had.</summary>
    private async Task<MergedBatch> FetchAsync(CancellationToken end)
    {
        var lease = _ofReading = BatchLease.Begin();
        // a catch-up may find every batch ready; it must not keep a pool thread to itself
        await context.Scheduler.YieldAsync().ConfigureAwait(false);
        var batch = new MergedBatch([], new(default, default, []), _read);
        (_room, _bytes) = (Documents.Fitting(MostRecords()), 0);
        batch = await AddAsync(batch, (await merge.ReadAsync(_room, end).ConfigureAwait(false))!, end).ConfigureAwait(false);
        if (context.Rounds is { Load.IsBusy: true } && heads.AreRemote && !IsFarBehind && !heads.TryRefresh())
            await TryMeasureAsync(end).ConfigureAwait(false);
        var ends = heads.Now();
        if (IsComplete())
        {
            WasCut = _room <= 0;
            lease.Hold(_holder.Take(_bytes, _bytes));
            return batch;
        }
        var grant = lease.Hold(_holder.Take(_bytes, MostBytes)); // it holds the merge's memory, so it shrinks and does not wait
        using var late = new CancellationTokenSource(s_patience, Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(late.Token, end);
        while (!IsComplete() && _bytes < grant.Bytes
            && await TryMergeAsync(_room, either.Token).ConfigureAwait(false) is { } run)
        {
            batch = await AddAsync(batch, run, end).ConfigureAwait(false);
            late.CancelAfter(s_patience);
        }
        WasCut = _room <= 0 || _bytes >= grant.Bytes;
        grant.Resize(_bytes);
        return batch;

        bool IsComplete() => _room <= 0 || batch.Decoded.Poison is not null || _read.Reaches(ends);
    }

    /// <summary>A catch-up costs mostly writes of documents. A batch of all partitions touches more of them, so it takes as many records
    /// as several partitions would. Other kinds of projections see their batches, which keep the configured size.</summary>
    private int MostRecords()
    {
        var behind = heads.Behind(_read);
        var factor = _audience.KeepsDocuments && behind >= context.Options.CatchUpRecords ? Math.Min(merge.Position.Partitions, 4) : 1;
        return int.CreateSaturating((long)context.Options.RecordsOf(behind) * factor);
    }

    /// <summary>A busy runner reads once per tick, so that read must find all that other processes have written.</summary>
    private async ValueTask TryMeasureAsync(CancellationToken end)
    {
        using var late = new CancellationTokenSource(s_patience, Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(late.Token, end);
        await heads.MeasureAsync(either.Token).AsTask().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <returns>Null if nothing came in time. The transactions so far need not wait for a partition that cannot be read.</returns>
    private async ValueTask<MergedRun?> TryMergeAsync(int most, CancellationToken late)
    {
        try
        {
            return await merge.ReadAsync(most, late).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (!_end.IsCancellationRequested)
        {
            return null;
        }
    }

    /// <summary>Decodes a run while the merge reads on. A large event takes the room of one for each kilobyte.</summary>
    private async ValueTask<MergedBatch> AddAsync(MergedBatch batch, MergedRun run, CancellationToken end)
    {
        var (events, bytes) = (new List<RecordedEvent>(2 * run.Units.Count), 0L);
        foreach (var unit in run.Units)
        {
            _bytes += EventWeight.Of(unit.WithCopies ?? unit.Events);
            for (var i = 0; i < unit.Events.Count; i++)
            {
                bytes += unit.Events[i].Data.Length;
                if (_audience.MayGet(unit.Events[i]))
                    events.Add(unit.Events[i]);
            }
        }
        await context.Decoder.PrepareAsync(events, end).ConfigureAwait(false);
        var decoded = BatchDecoder.DecodeMerged(events, projection, context, skips);
        batch.Runs.Add(run);
        batch.Decoded.Events.AddRange(_audience.Sift(decoded, projection, context.Logger).Events);
        batch.Decoded.Skipped.AddRange(decoded.Skipped);
        _bytes += bytes + (events.Count * Documents.BytesPerEvent);
        _room -= (int)Math.Clamp(Math.Max(Math.Max(run.Units.Count, events.Count), bytes >> 10), 1, int.MaxValue);
        _read = new OrderedCheckpoint(run.After);
        return batch with { Decoded = batch.Decoded with { Poison = decoded.Poison }, Next = _read };
    }
}

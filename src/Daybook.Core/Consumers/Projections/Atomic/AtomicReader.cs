using Daybook.Core.Consumers;

namespace Daybook.Projections;

/// <summary>Reads and decodes the batches of an atomic runner from one start to the next, and one batch ahead during a catch-up.</summary>
/// <param name="merge">The merge, which it disposes.</param>
/// <param name="projection">The name of the projection.</param>
/// <param name="heads">The ends of the journals.</param>
/// <param name="skips">The events that an operator has skipped.</param>
/// <param name="context">What it shares with other runners.</param>
internal sealed class AtomicReader(
    TransactionReader merge, string projection, AtomicHeads heads, HashSet<(StreamId, StreamVersion)> skips,
    ProjectionRunnerContext context) : IAsyncDisposable
{
    /// <summary>How long a batch collects records that are known to exist.</summary>
    private static readonly TimeSpan s_patience = TimeSpan.FromMilliseconds(500);

    private readonly EventAudience _audience = context.Audiences.GetValueOrDefault(projection, EventAudience.Default);
    private readonly CancellationTokenSource _end = new();
    private AtomicCheckpoint _read = new(merge.Position);
    private Task<MergedBatch>? _reading;

    public MergeStall? Stall => merge.Stall;

    /// <summary>Waits for the next batch. A call that is cancelled loses nothing.</summary>
    public async Task<MergedBatch> ReadAsync(CancellationToken cancellationToken)
    {
        var batch = await (_reading ??= FetchAsync(_end.Token)).WaitAsync(cancellationToken).ConfigureAwait(false);
        _reading = batch.Decoded.Poison is null && IsFarBehind ? FetchAsync(_end.Token) : null;
        return batch;
    }

    public async ValueTask DisposeAsync()
    {
        await context.Scheduler.CancelAsync(_end).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await (_reading ?? Task.CompletedTask).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await merge.DisposeAsync().ConfigureAwait(false);
        _end.Dispose();
    }

    private bool IsFarBehind => heads.Behind(_read) >= context.Options.BatchRecords;

    private async Task<MergedBatch> FetchAsync(CancellationToken end)
    {
        // a catch-up may find every batch ready; it must not keep a pool thread to itself
        await context.Scheduler.YieldAsync().ConfigureAwait(false);
        var runs = await MergeAsync(context.Options.RecordsOf(heads.Behind(_read)), end).ConfigureAwait(false);
        var (events, lacksEvents) = (new List<RecordedEvent>(), false);
        foreach (var unit in runs.SelectMany(run => run.Units))
        {
            lacksEvents |= unit.LacksEvents;
            for (var i = 0; i < unit.Events.Count; i++)
            {
                if (_audience.Gets(unit.Events[i]))
                    events.Add(unit.Events[i]);
            }
        }
        await context.Decoder.PrepareAsync(events, end).ConfigureAwait(false);
        var decoded = BatchDecoder.Decode(new FeedBatch(default, _read.Sum, events), default, projection, context.Decoder,
            recorded => skips.Count > 0 && skips.Contains((recorded.Stream, recorded.Version)), static _ => false);
        return new MergedBatch(runs, decoded, _read) { LacksEvents = lacksEvents };
    }

    /// <summary>A run has only what the merge holds in memory, so a batch joins runs until it has what the journals had.</summary>
    private async ValueTask<List<MergedRun>> MergeAsync(int most, CancellationToken end)
    {
        var runs = new List<MergedRun>();
        Add(await merge.ReadAsync(most, end).ConfigureAwait(false));
        var ends = heads.Now();
        if (IsComplete())
            return runs;
        using var late = new CancellationTokenSource(s_patience, context.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(late.Token, end);
        try
        {
            while (!IsComplete())
                Add(await merge.ReadAsync(most, either.Token).ConfigureAwait(false));
        }
        catch (OperationCanceledException) when (!end.IsCancellationRequested)
        {
            // A partition cannot be read; the transactions so far need not wait for it.
        }
        return runs;

        bool IsComplete() => most <= 0 || _read.Reaches(ends);

        void Add(MergedRun? run)
        {
            runs.Add(run!); // the merge is endless
            (_read, most) = (new AtomicCheckpoint(run!.After), most - SizeOf(run));
        }
    }

    /// <summary>Counts a large event as several, so that a batch holds at most about a kilobyte for each.</summary>
    private static int SizeOf(MergedRun run)
    {
        var bytes = 0L;
        foreach (var unit in run.Units)
        {
            for (var i = 0; i < unit.Events.Count; i++)
                bytes += unit.Events[i].Data.Length;
        }
        return (int)Math.Clamp(Math.Max(run.Units.Count, bytes >> 10), 1, int.MaxValue);
    }
}

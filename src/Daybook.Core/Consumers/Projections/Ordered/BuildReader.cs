using System.Diagnostics.CodeAnalysis;
using Daybook.Core.Consumers;
using Daybook.Core.Log;
using Daybook.Scheduling;

namespace Daybook.Projections;

/// <summary>
/// Opens the merge of an ordered runner, decodes its batches, and reads one ahead during a catch-up. It knows the ends of the journals:
/// those of other processes as of its last measurement. One caller at a time, but any thread may ask about the ends and the merge.
/// </summary>
/// <param name="setup">What is run.</param>
/// <param name="index">Finds the ends.</param>
/// <param name="limit">How far the build may read; null for no limit.</param>
[SuppressMessage("Design", "CA1001", Justification = "Closing the merge disposes the source.")]
internal sealed class BuildReader(RunnerSetup setup, ReadIndex index, BuildLimit? limit)
{
    /// <summary>How long a batch waits for further records that are known to exist.</summary>
    private static readonly TimeSpan s_patience = TimeSpan.FromMilliseconds(500);

    private readonly ProjectionRunnerContext _context = setup.Context;
    private readonly string _projection = setup.Writer.Projection.Name;
    private readonly TransactionReaders _readers = setup.Context.Site.Readers(setup.Build.IsStandIn);
    private readonly MemoryHolder _holder = setup.Context.HolderOf(setup.Writer.Projection.Name);
    private readonly DocumentMemory _documents = new(setup.Writer, setup.Context.HolderOf(setup.Writer.Projection.Name));
    private volatile JournalOffset[] _measured = new JournalOffset[index.Map.Count];
    private volatile TransactionReader? _merge;
    private CancellationTokenSource _end = null!;
    private EventAudience _audience = null!;
    private Func<RecordedEvent, bool> _skips = null!;
    private Task<MergedBatch>? _reading;
    private BatchLease? _ofReading;
    private BatchLease? _ofLast;
    private int _room; // how many more events the batch that is being read takes
    private long _bytes;

    /// <summary>The end of what it has read, including a batch that it has not returned yet.</summary>
    public OrderedCheckpoint Position { get; private set; } = null!;

    /// <inheritdoc cref="BatchSource.WasCut"/>
    public bool WasCut { get; private set; }

    public TransactionWait? Stall => _merge?.Stall;

    /// <summary>Whether records have arrived that are in no batch yet.</summary>
    public bool HasInput => _merge is { HasInput: true } || _reading is { IsCompleted: true };

    /// <summary>How far a journal can be read.</summary>
    public JournalOffset EndOf(PartitionId partition) => Limited(partition, index.Router!.HeadOf(partition) ?? _measured[partition.Value]);

    /// <summary>How many records are known to follow a checkpoint.</summary>
    public long Behind(OrderedCheckpoint at)
    {
        var behind = 0L;
        for (var number = 0; number < at.Offsets.Length; number++)
            behind += Math.Max(0, EndOf(new PartitionId(number)).Value - at.Offsets[number].Value);
        return behind;
    }

    /// <summary>Whether a checkpoint has reached the last measurement on every partition.</summary>
    public bool IsReachedBy(OrderedCheckpoint at) => index.Map.All.All(each => at[each] >= Limited(each, _measured[each.Value]));

    /// <summary>Asks each owner which records it has. A stand-in reads that from the ledgers.</summary>
    public async Task<JournalExtent[]> MeasureExtentsAsync(CancellationToken cancellationToken)
    {
        var journals = setup.Build.IsStandIn ? _readers.Source() : new JournalSteps(index.Owners, stored: null);
        var extents = await OwnedAsync(_readers.MeasureAsync(journals, cancellationToken).AsTask()).ConfigureAwait(false);
        _measured = Array.ConvertAll(extents, extent => extent.End);
        return extents;
    }

    /// <summary>Measures the ends only, which takes one request for each process.</summary>
    public async Task MeasureAsync(CancellationToken token)
    {
        if (setup.Build.IsStandIn)
            await MeasureExtentsAsync(token).ConfigureAwait(false);
        else
            _measured = await OwnedAsync(_readers.RetryAsync(default, () => index.EndsAsync(token), token).AsTask()).ConfigureAwait(false);
    }

    /// <summary>Opens the merge.</summary>
    /// <param name="from">Null for the first records that are kept.</param>
    /// <param name="rules">The view.</param>
    /// <param name="audience">The events to decode.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <returns>Whether it has begun without a position, after records were truncated.</returns>
    public async Task<bool> OpenAsync(
        TransactionPosition? from, MergeRules rules, EventAudience audience, CancellationToken cancellationToken)
    {
        var readers = _readers with { Rules = rules with { Limit = limit, Ranges = audience.Ranges } };
        var merge = await OwnedAsync(readers.OpenAsync(from, isEndless: true, cancellationToken).AsTask()).ConfigureAwait(false);
        _end = new CancellationTokenSource();
        _audience = audience;
        _skips = setup.Machine.CopySkips();
        Position = new OrderedCheckpoint(merge.Position);
        _merge = merge;
        return merge.BeganAfterTruncation;
    }

    /// <summary>Waits for the next batch. A call that is cancelled loses nothing.</summary>
    [Unsupervised("The runner's next read gets the result.")]
    public async Task<MergedBatch> ReadAsync(CancellationToken cancellationToken)
    {
        var batch = await (_reading ??= FetchAsync(_merge!, _end.Token)).WaitAsync(cancellationToken).ConfigureAwait(false);
        Release();
        _ofLast = _ofReading;
        _ofReading = null;
        var hasRoom = _holder.Share.Offer(0, MostBytes) == MostBytes;
        _reading = batch.Decoded.Poison is null && IsFarBehind && hasRoom ? FetchAsync(_merge!, _end.Token) : null;
        return batch;
    }

    /// <summary>Returns the memory of the last batch, which the caller no longer has.</summary>
    public void Release() => _ofLast?.Dispose();

    /// <summary>Ends the merge, if one is open.</summary>
    public async ValueTask CloseAsync()
    {
        if (Interlocked.Exchange(ref _merge, null) is not { } merge)
            return;
        await _context.Scheduler.CancelAsync(_end).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await (_reading ?? Task.CompletedTask).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _reading = null;
        WasCut = false;
        Release();
        _ofReading?.Dispose();
        await merge.DisposeAsync().ConfigureAwait(false);
        _end.Dispose();
    }

    /// <summary>A runner stops at <see cref="ErrorCode.NotOwner"/>, but this one has not lost its own partition.</summary>
    public static async Task<T> OwnedAsync<T>(Task<T> asked)
    {
        try
        {
            return await asked.ConfigureAwait(false);
        }
        catch (DaybookException e) when (e.Code == ErrorCode.NotOwner)
        {
            throw new DaybookException(ErrorCode.Unavailable, $"The projection needs every partition. {e.Message}", e);
        }
    }

    private JournalOffset Limited(PartitionId partition, JournalOffset end) => limit?.Of(partition) is { } most && most < end ? most : end;

    private TimeProvider Time => _context.Scheduler.RunningClock(_context.Time);

    private long MostBytes => _holder.Share.Size / 4;

    private bool IsFarBehind => Behind(Position) >= _context.Options.BatchRecords;

    /// <summary>A run has only what the merge holds in memory, so a batch joins runs until it has what the journals had.</summary>
    private async Task<MergedBatch> FetchAsync(TransactionReader merge, CancellationToken end)
    {
        var lease = _ofReading = new BatchLease();
        // a catch-up may find every batch ready; it must not keep a pool thread to itself
        await _context.Scheduler.YieldAsync().ConfigureAwait(false);
        var batch = new MergedBatch([], new(default, default, []), Position);
        _room = _documents.Fitting(MostRecords());
        _bytes = 0;
        batch = await AddAsync(batch, (await merge.ReadAsync(_room, end).ConfigureAwait(false))!, end).ConfigureAwait(false);
        if (_context.Rounds is { Load.IsBusy: true } && _context.Site.IsSpread && !setup.Build.IsStandIn && !IsFarBehind)
            await RefreshAsync(end).ConfigureAwait(false);
        JournalOffset[] ends = [.. index.Map.All.Select(EndOf)];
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
            && await TryMergeAsync(merge, _room, either.Token).ConfigureAwait(false) is { } run)
        {
            batch = await AddAsync(batch, run, end).ConfigureAwait(false);
            late.CancelAfter(s_patience);
        }
        WasCut = _room <= 0 || _bytes >= grant.Bytes;
        grant.Resize(_bytes);
        return batch;

        bool IsComplete() => _room <= 0 || batch.Decoded.Poison is not null || Position.Reaches(ends);
    }

    /// <summary>A catch-up costs mostly writes of documents. A batch of all partitions touches more of them, so it takes as many records
    /// as several partitions would. Other kinds of projections see their batches, which keep the configured size.</summary>
    private int MostRecords()
    {
        var behind = Behind(Position);
        var factor = _audience.KeepsDocuments && behind >= _context.Options.CatchUpRecords ? Math.Min(index.Map.Count, 4) : 1;
        return int.CreateSaturating((long)_context.Options.RecordsOf(behind) * factor);
    }

    /// <summary>A busy runner reads once per tick, so that read must find all that other processes have written. Their polls
    /// show that without a request.</summary>
    private async ValueTask RefreshAsync(CancellationToken end)
    {
        if (limit is null && _readers.Shared is { PollsOwners: true } polls)
        {
            _measured = [.. _measured.Select((last, number) => new JournalOffset(Math.Max(last.Value, polls.HeadOf(new(number)).Value)))];
            return;
        }
        using var late = new CancellationTokenSource(s_patience, Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(late.Token, end);
        await MeasureAsync(either.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <returns>Null if nothing came in time. The transactions so far need not wait for a partition that cannot be read.</returns>
    private async ValueTask<MergedRun?> TryMergeAsync(TransactionReader merge, int most, CancellationToken late)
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
        var events = new List<RecordedEvent>(2 * run.Units.Count);
        var bytes = 0L;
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
        await _context.Decoder.PrepareAsync(events, end).ConfigureAwait(false);
        var decoded = BatchDecoder.DecodeMerged(events, _projection, _context, _skips);
        batch.Runs.Add(run);
        batch.Decoded.Events.AddRange(_audience.Sift(decoded, _projection, _context.Logger).Events);
        batch.Decoded.Skipped.AddRange(decoded.Skipped);
        _bytes += bytes + (events.Count * _documents.BytesPerEvent);
        _room -= (int)Math.Clamp(Math.Max(Math.Max(run.Units.Count, events.Count), bytes >> 10), 1, int.MaxValue);
        Position = new OrderedCheckpoint(run.After);
        return batch with { Decoded = batch.Decoded with { Poison = decoded.Poison }, Next = Position };
    }
}

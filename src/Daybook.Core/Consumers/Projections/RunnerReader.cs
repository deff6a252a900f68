using Daybook.Core.Log;
using Daybook.Core.Partition;

namespace Daybook.Projections;

/// <summary>Reads and decodes the batches of one runner, from the shared tail or the feed, and one batch ahead during a catch-up.</summary>
/// <param name="setup">Whose batches they are.</param>
/// <param name="feed">What it reads.</param>
/// <param name="tail">Its place in what others read of the same feed; null when it reads alone.</param>
internal sealed class RunnerReader(RunnerSetup setup, IEventFeed feed, TailReader? tail)
{
    private const int MostLoggedTypes = 100;

    private readonly ProjectionRunnerContext _context = setup.Context;
    private readonly RunnerMachine _machine = setup.Machine;
    private readonly ProjectionId _consumer = setup.Writer.Projection;
    private readonly HashSet<string> _undecoded = new(StringComparer.Ordinal);
    private readonly ReadAhead _ahead = new();
    private readonly Lock _lock = new();
    private BatchMemory? _usual, _small, _paced;
    private BatchLease? _lease;

    internal EventAudience Audience { get; init; } = EventAudience.In(setup.Context, setup.Writer.Projection.Name);

    /// <summary>Limits for a consumer that keeps a batch for long. It reads nothing ahead.</summary>
    internal (int Records, int Parts)? Limit { get; init; }

    /// <inheritdoc cref="BatchSource.WasCut"/>
    internal bool WasCut { get; private set; }

    /// <summary>A paced build keeps a batch of every partition while they take turns. Large documents need room of their own.</summary>
    private BatchMemory MemoryNow => setup.Pace is not null
        ? _paced ??= new(_context.HolderOf(_consumer.Name, isPaced: true), feed, parts: 64)
        : setup.Writer is IGroupedWriter { Weight.BytesPerEvent: > 0 } ? _small ??= new(_context.HolderOf(_consumer.Name), feed, parts: 64)
        : _usual ??= new(_context.HolderOf(_consumer.Name), feed, Limit?.Parts ?? 16);

    /// <summary>Discards what was read ahead, because the runner starts again.</summary>
    internal void Reset() => _ahead.Drop();

    /// <summary>Returns the memory of the last batch, which the caller no longer has.</summary>
    internal void Release() => _lease?.Dispose();

    /// <summary>Reads the batch at an offset. The tokens are those of <see cref="BatchSource.ReadAsync"/>.</summary>
    /// <returns>Null if the runner must start again.</returns>
    internal async ValueTask<DecodedBatch?> ReadAsync(JournalOffset from, CancellationToken wait, CancellationToken stop)
    {
        Release();
        var lease = _lease = BatchLease.Begin();
        if (setup.Guard is { } guard && feed.Head <= from)
        {
            DecodedBatch? next = null;
            await guard.WaitAsync(async token => next = await FetchAsync(from, lease, _machine.Skips, token).ConfigureAwait(false), wait)
                .ConfigureAwait(false);
            return next;
        }
        var pace = setup.Pace;
        if (pace is not null)
            _ahead.Drop(); // from before the build got a pace
        if (pace is not null && feed.Head > from) // before its turn, which others need to release their memory
            await MemoryNow.ReserveAsync(lease, from, _context.Options.BatchRecords, stop).ConfigureAwait(false);
        var read = pace is not null && feed.Head > from
            ? await pace.RunAsync(() => FetchAsync(from, lease, _machine.Skips, stop), stop).ConfigureAwait(false)
            : await (_ahead.Take(from, lease) ?? FetchAsync(from, lease, _machine.Skips, feed.Head <= from ? wait : stop))
                .ConfigureAwait(false);
        // A batch after which a person wants an event skipped is decoded when its turn has come.
        if (pace is null && Limit is null && read.Poison is null && !_machine.SkipsAny
            && feed.Head.Value - read.Next.Value >= _context.Options.BatchRecords
            && MemoryNow.TryReserve(read.Next, _context.Options.RecordsOf(feed.Head.Value - read.Next.Value)) is { } spare)
            _ahead.Start(read.Next, spare, FetchAsync(read.Next, spare, static _ => false, stop));
        return read;
    }

    /// <summary>Waits until nothing is read any more, and leaves the shared tail.</summary>
    internal async Task EndAsync()
    {
        await _ahead.EndAsync().ConfigureAwait(false);
        tail?.Dispose();
    }

    private async Task<DecodedBatch> FetchAsync(
        JournalOffset from, BatchLease lease, Func<RecordedEvent, bool> skips, CancellationToken stop)
    {
        // a catch-up may find every batch ready; it must not keep a pool thread to itself
        await _context.Scheduler.YieldAsync().ConfigureAwait(false);
        var (head, memory) = (feed.Head, MemoryNow);
        var records = setup.Pace is null && Limit is null ? _context.Options.RecordsOf(head.Value - from.Value)
            : Math.Min(_context.Options.BatchRecords, Limit?.Records ?? int.MaxValue);
        // The tail has all events, so a reader that can skip uses it only once it has caught up.
        var ranges = Audience.Ranges;
        if (tail is not null && setup.Pace is null && !_machine.SkipsAny
            && (ranges is null || head <= from || _machine.State == ProjectionState.Running)
            && await tail.ReadAsync(from, records, lease, stop).ConfigureAwait(false) is { } shared)
        {
            shared.Events.RemoveAll(projected => !Audience.MayGet(projected.Recorded) || _context.Decoder.IsDeleted(projected.Recorded));
            WasCut = tail.WasCut;
            await memory.CountSharedAsync(lease, shared, stop).ConfigureAwait(false);
            return Sifted(shared);
        }
        var limit = await memory.ReserveAsync(lease, from, records, stop).ConfigureAwait(false);
        var batch = Audience.Narrow(memory.Count(lease, ranges is null
            ? await ReadFeedAsync(from, limit, null, stop).ConfigureAwait(false)
            : await RangeFilter.ReadAsync(ranges, filter => ReadFeedAsync(from, limit, filter, stop)).ConfigureAwait(false)));
        WasCut = memory.WasCut;
        if (batch.First != from || batch.Next <= from)
            throw new InvalidOperationException(
                $"The feed of partition {feed.Partition} was read from {from} but returned {batch.First} to {batch.Next}.");
        var decoder = Audience.Mirror ?? _context.Decoder;
        await decoder.PrepareAsync(batch.Events, stop).ConfigureAwait(false);
        return Sifted(BatchDecoder.Decode(batch, head, _consumer.Name, decoder, skips, StaysUndecoded));
    }

    private DecodedBatch Sifted(DecodedBatch batch) => Audience.Sift(batch, _consumer.Name, _context.Logger);

    private ValueTask<FeedBatch> ReadFeedAsync(JournalOffset from, ReadLimit limit, RangeFilter? filter, CancellationToken stop) =>
        setup.Completeness is { } completeness ? completeness.ReadAsync(from, limit, filter, stop)
        : feed is PartitionFeed owned ? owned.ReadFilteredAsync(from, limit, filter, stop)
        : feed.ReadAsync(from, limit.Records, stop);

    private bool StaysUndecoded(RecordedEvent recorded)
    {
        if (!Audience.GetsUndecoded(recorded, _context.Decoder))
            return false;
        bool isFirst;
        lock (_lock)
            isFirst = _undecoded.Count < MostLoggedTypes && _undecoded.Add(recorded.Type);
        if (isFirst)
            _context.Logger.Undecoded(_consumer.Label, recorded.Type, recorded.Position);
        return true;
    }
}

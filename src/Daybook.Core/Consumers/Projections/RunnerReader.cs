using Daybook.Core.Log;
using Daybook.Core.Partition;

namespace Daybook.Projections;

/// <summary>Reads and decodes the batches of one runner, from the shared tail or the feed, and one batch ahead during a catch-up.</summary>
/// <param name="writer">Whose batches they are.</param>
/// <param name="feed">What it reads.</param>
/// <param name="tail">Its place in what others read of the same feed; null when it reads alone.</param>
/// <param name="context">What it shares with other runners.</param>
/// <param name="machine">Knows which events to skip.</param>
/// <param name="paceNow">What slows the runner down at the moment; null for nothing.</param>
internal sealed class RunnerReader(
    IProjectionWriter writer, IEventFeed feed, TailReader? tail, ProjectionRunnerContext context, RunnerMachine machine,
    Func<ProjectionPace?> paceNow)
{
    private const int MostLoggedTypes = 100;

    private readonly EventAudience _audience = EventAudience.In(context, writer.Projection.Name);
    private readonly HashSet<string> _undecoded = new(StringComparer.Ordinal);
    private readonly ReadAhead _ahead = new();
    private readonly Lock _lock = new();
    private readonly BatchMemory _usual = new(context.HolderOf(writer.Projection.Name), feed, parts: 16);
    private readonly BatchMemory _small = new(context.HolderOf(writer.Projection.Name), feed, parts: 64);
    private BatchMemory? _paced;
    private BatchLease? _lease;

    /// <inheritdoc cref="IProjectionRunner.Guard"/>
    internal CheckpointGuard? Guard { get; init; }

    /// <inheritdoc cref="IProjectionRunner.Completeness"/>
    internal Completeness? Completeness { get; init; }

    /// <inheritdoc cref="BatchSource.WasCut"/>
    internal bool WasCut { get; private set; }

    /// <summary>A paced build keeps a batch of every partition while they take turns. Large documents need room of their own.</summary>
    private BatchMemory MemoryNow => paceNow() is not null
        ? _paced ??= new(context.HolderOf(writer.Projection.Name, isPaced: true), feed, parts: 64)
        : writer is IGroupedWriter { Weight.BytesPerEvent: > 0 } ? _small : _usual;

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
        if (Guard is not null && feed.Head <= from)
        {
            DecodedBatch? next = null;
            await Guard.WaitAsync(async token => next = await FetchAsync(from, lease, machine.Skips, token).ConfigureAwait(false), wait)
                .ConfigureAwait(false);
            return next;
        }
        var pace = paceNow();
        if (pace is not null)
            _ahead.Drop(); // from before the build got a pace
        if (pace is not null && feed.Head > from) // before its turn, which others need to release their memory
            await MemoryNow.ReserveAsync(lease, from, context.Options.BatchRecords, stop).ConfigureAwait(false);
        var read = pace is not null && feed.Head > from
            ? await pace.RunAsync(() => FetchAsync(from, lease, machine.Skips, stop), stop).ConfigureAwait(false)
            : await (_ahead.Take(from, lease) ?? FetchAsync(from, lease, machine.Skips, feed.Head <= from ? wait : stop))
                .ConfigureAwait(false);
        // A batch after which a person wants an event skipped is decoded when its turn has come.
        if (pace is null && read.Poison is null && !machine.SkipsAny
            && feed.Head.Value - read.Next.Value >= context.Options.BatchRecords
            && MemoryNow.TryReserve(read.Next, context.Options.RecordsOf(feed.Head.Value - read.Next.Value)) is { } spare)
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
        await context.Scheduler.YieldAsync().ConfigureAwait(false);
        var (head, memory) = (feed.Head, MemoryNow);
        var records = paceNow() is null ? context.Options.RecordsOf(head.Value - from.Value) : context.Options.BatchRecords;
        // The tail has all events, so a reader that can skip uses it only once it has caught up.
        var ranges = _audience.Ranges;
        if (tail is not null && paceNow() is null && !machine.SkipsAny
            && (ranges is null || head <= from || machine.State == ProjectionState.Running)
            && await tail.ReadAsync(from, records, lease, stop).ConfigureAwait(false) is { } shared)
        {
            shared.Events.RemoveAll(projected => !_audience.MayGet(projected.Recorded) || context.Decoder.IsDeleted(projected.Recorded));
            WasCut = tail.WasCut;
            await memory.CountSharedAsync(lease, shared, stop).ConfigureAwait(false);
            return Sifted(shared);
        }
        var limit = await memory.ReserveAsync(lease, from, records, stop).ConfigureAwait(false);
        var batch = _audience.Narrow(memory.Count(lease, ranges is null
            ? await ReadFeedAsync(from, limit, null, stop).ConfigureAwait(false)
            : await RangeFilter.ReadAsync(ranges, filter => ReadFeedAsync(from, limit, filter, stop)).ConfigureAwait(false)));
        WasCut = memory.WasCut;
        if (batch.First != from || batch.Next <= from)
            throw new InvalidOperationException(
                $"The feed of partition {feed.Partition} was read from {from} but returned {batch.First} to {batch.Next}.");
        var decoder = _audience.Mirror ?? context.Decoder;
        await decoder.PrepareAsync(batch.Events, stop).ConfigureAwait(false);
        return Sifted(BatchDecoder.Decode(batch, head, writer.Projection.Name, decoder, skips, StaysUndecoded));
    }

    private DecodedBatch Sifted(DecodedBatch batch) => _audience.Sift(batch, writer.Projection.Name, context.Logger);

    private ValueTask<FeedBatch> ReadFeedAsync(JournalOffset from, ReadLimit limit, RangeFilter? filter, CancellationToken stop) =>
        Completeness is not null ? Completeness.ReadAsync(from, limit, filter, stop)
        : feed is PartitionFeed owned ? owned.ReadFilteredAsync(from, limit, filter, stop)
        : feed.ReadAsync(from, limit.Records, stop);

    private bool StaysUndecoded(RecordedEvent recorded)
    {
        if (!_audience.GetsUndecoded(recorded, context.Decoder))
            return false;
        bool isFirst;
        lock (_lock)
            isFirst = _undecoded.Count < MostLoggedTypes && _undecoded.Add(recorded.Type);
        if (isFirst)
            context.Logger.Undecoded(writer.Projection.Label, recorded.Type, recorded.Position);
        return true;
    }
}

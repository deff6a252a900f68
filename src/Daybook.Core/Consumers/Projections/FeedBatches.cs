using Daybook.Core.Log;
using Daybook.Core.Partition;
using Daybook.Scheduling;

namespace Daybook.Projections;

/// <summary>Reads and decodes the batches of one runner, from the shared tail or the feed, and one batch ahead during a catch-up.</summary>
/// <param name="setup">Whose batches they are.</param>
/// <param name="feed">What it reads.</param>
internal abstract class FeedBatches(RunnerSetup setup, IEventFeed feed) : BatchSource(setup)
{
    private readonly ProjectionRunnerContext _context = setup.Context;
    private readonly RunnerMachine _machine = setup.Machine;
    private readonly ProjectionId _consumer = setup.Writer.Projection;
    private readonly TailReader? _tail = setup is { Pause: null, Build.Feed: null, Audience.Mirror: null } ? setup.Site.Tail.Join() : null;
    private BatchMemory? _usual, _small, _paced;
    private BatchLease? _lease;
    private (JournalOffset From, BatchLease Lease, Task<DecodedBatch> Reading)? _ahead;
    private long _next;
    private bool _wasCut;

    public override Epoch Epoch => feed.Epoch;

    public override IEnumerable<PartitionId> Partitions => field ??= [feed.Partition];

    public override bool WasCut => _wasCut;

    protected IEventFeed Feed => feed;

    /// <summary>The batch that was read and not applied yet.</summary>
    protected DecodedBatch Last { get; private set; } = DecodedBatch.Nothing;

    /// <summary>The first record that was neither applied nor passed over.</summary>
    public JournalOffset Next
    {
        get => new(Volatile.Read(ref _next));
        protected set => Volatile.Write(ref _next, value.Value);
    }

    protected EventAudience Audience { get; init; } = setup.Audience;

    /// <summary>Limits for a consumer that keeps a batch for long. It reads nothing ahead.</summary>
    protected (int Records, int Parts)? Limit { get; init; }

    /// <summary>A paced build keeps a batch of every partition while they take turns. Large documents need room of their own.</summary>
    private BatchMemory MemoryNow => Setup.Pace is not null
        ? _paced ??= new(_context.HolderOf(_consumer.Name, isPaced: true), feed, parts: 64)
        : Setup.Writer is IGroupedWriter { Weight.BytesPerEvent: > 0 } ? _small ??= new(_context.HolderOf(_consumer.Name), feed, parts: 64)
        : _usual ??= new(_context.HolderOf(_consumer.Name), feed, Limit?.Parts ?? 16);

    public override async ValueTask<RunnerInput> ReadAsync(CancellationToken wait, CancellationToken stop)
    {
        if (await ReadAtAsync(Next, wait, stop).ConfigureAwait(false) is not { } read)
            return new RunnerInput.Paused();
        Last = read;
        return new RunnerInput.BatchRead(
            new OffsetCheckpoint(read.Next), read.Next >= read.Head, read.Poison, static at => new OffsetCheckpoint(at.Position.Offset));
    }

    public override void PassOver() => MoveTo(Last.Next);

    public override ValueTask ReleaseAsync()
    {
        MoveTo(Next);
        DropAhead();
        return default;
    }

    /// <summary>Waits until nothing is read any more, and leaves the shared tail.</summary>
    public override async ValueTask EndAsync()
    {
        MoveTo(Next);
        await (_ahead?.Reading ?? Task.CompletedTask).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        DropAhead();
        _tail?.Dispose();
    }

    /// <summary>Drops the last batch, and returns its memory.</summary>
    protected void MoveTo(JournalOffset next)
    {
        (Next, Last) = (next, DecodedBatch.Nothing);
        _lease?.Dispose();
    }

    /// <summary>Reads and decodes one record apart from the batches.</summary>
    protected async ValueTask<DecodedBatch> FetchRecordAsync(JournalOffset offset, Func<RecordedEvent, bool> skips, CancellationToken stop)
    {
        var batch = Audience.Narrow(await ReadFeedAsync(offset, new ReadLimit(Records: 1, Bytes: 1), null, stop).ConfigureAwait(false));
        var record = new FeedBatch(offset, offset.Plus(1), [.. batch.Events.Where(each => each.Position.Offset == offset)]);
        await _context.Decoder.PrepareAsync(record.Events, stop).ConfigureAwait(false);
        return Sifted(BatchDecoder.Decode(
            record, feed.Head, _consumer.Name, _context.Decoder, each => skips(each) || _machine.Skips(each), StaysUndecoded));
    }

    /// <returns>Null if the runner must start again.</returns>
    [Unsupervised("The runner's next read gets what is read ahead.")]
    private async ValueTask<DecodedBatch?> ReadAtAsync(JournalOffset from, CancellationToken wait, CancellationToken stop)
    {
        var pace = Setup.Pace;
        if (pace is not null || _ahead?.From != from)
            DropAhead();
        _lease?.Dispose();
        var lease = _lease = _ahead?.Lease ?? new BatchLease();
        (var ahead, _ahead) = (_ahead?.Reading, null);
        if (Setup.Guard is { } guard && feed.Head <= from)
        {
            DecodedBatch? next = null;
            await guard.WaitAsync(async token => next = await FetchAsync(from, lease, _machine.Skips, token).ConfigureAwait(false), wait)
                .ConfigureAwait(false);
            return next;
        }
        if (pace is not null && feed.Head > from) // before its turn, which others need to release their memory
            await MemoryNow.ReserveAsync(lease, from, _context.Options.BatchRecords, stop).ConfigureAwait(false);
        var read = pace is not null && feed.Head > from
            ? await pace.RunAsync(() => FetchAsync(from, lease, _machine.Skips, stop), stop).ConfigureAwait(false)
            : await (ahead ?? FetchAsync(from, lease, _machine.Skips, feed.Head <= from ? wait : stop))
                .ConfigureAwait(false);
        // A batch after which a person wants an event skipped is decoded when its turn has come.
        if (pace is null && Limit is null && read.Poison is null && !_machine.SkipsAny
            && feed.Head.Value - read.Next.Value >= _context.Options.BatchRecords
            && MemoryNow.TryReserve(read.Next, _context.Options.RecordsOf(feed.Head.Value - read.Next.Value)) is { } spare)
            _ahead = (read.Next, spare, FetchAsync(read.Next, spare, static _ => false, stop));
        return read;
    }

    [Unsupervised("Nobody needs the batch any more. Only records that exist are read ahead, so the read ends by itself.")]
    private void DropAhead()
    {
        // If it fails, the next reader of the same place fails the same way and reports it.
        _ahead?.Reading.ContinueWith(static t => t.Exception, CancellationToken.None,
            TaskContinuationOptions.OnlyOnFaulted | TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);
        _ahead?.Lease.Dispose();
        _ahead = null;
    }

    private async Task<DecodedBatch> FetchAsync(
        JournalOffset from, BatchLease lease, Func<RecordedEvent, bool> skips, CancellationToken stop)
    {
        // a catch-up may find every batch ready; it must not keep a pool thread to itself
        await _context.Scheduler.YieldAsync().ConfigureAwait(false);
        var (head, memory) = (feed.Head, MemoryNow);
        var records = Setup.Pace is null && Limit is null ? _context.Options.RecordsOf(head.Value - from.Value)
            : Math.Min(_context.Options.BatchRecords, Limit?.Records ?? int.MaxValue);
        // The tail has all events, so a reader that can skip uses it only once it has caught up.
        var ranges = Audience.Ranges;
        if (_tail is not null && Setup.Pace is null && !_machine.SkipsAny
            && (ranges is null || head <= from || _machine.State == ProjectionState.Running)
            && await _tail.ReadAsync(from, records, lease, stop).ConfigureAwait(false) is { } shared)
        {
            shared.Events.RemoveAll(projected => !Audience.MayGet(projected.Recorded) || _context.Decoder.IsDeleted(projected.Recorded));
            _wasCut = _tail.WasCut;
            await memory.CountSharedAsync(lease, shared, stop).ConfigureAwait(false);
            return Sifted(shared);
        }
        var limit = await memory.ReserveAsync(lease, from, records, stop).ConfigureAwait(false);
        var batch = Audience.Narrow(memory.Count(lease, ranges is null
            ? await ReadFeedAsync(from, limit, null, stop).ConfigureAwait(false)
            : await RangeFilter.ReadAsync(ranges, filter => ReadFeedAsync(from, limit, filter, stop)).ConfigureAwait(false)));
        _wasCut = memory.WasCut;
        if (batch.First != from || batch.Next <= from)
            throw new InvalidOperationException(
                $"The feed of partition {feed.Partition} was read from {from} but returned {batch.First} to {batch.Next}.");
        var decoder = Audience.Mirror ?? _context.Decoder;
        await decoder.PrepareAsync(batch.Events, stop).ConfigureAwait(false);
        return Sifted(BatchDecoder.Decode(batch, head, _consumer.Name, decoder, skips, StaysUndecoded));
    }

    private DecodedBatch Sifted(DecodedBatch batch) => Audience.Sift(batch, _consumer.Name, _context.Logger);

    private ValueTask<FeedBatch> ReadFeedAsync(JournalOffset from, ReadLimit limit, RangeFilter? filter, CancellationToken stop) =>
        Setup.Completeness is { } completeness ? completeness.ReadAsync(from, limit, filter, stop)
        : feed is PartitionFeed owned ? owned.ReadFilteredAsync(from, limit, filter, stop)
        : feed.ReadAsync(from, limit.Records, stop);

    private bool StaysUndecoded(RecordedEvent recorded) => Audience.GetsUndecoded(recorded, _context.Decoder);
}

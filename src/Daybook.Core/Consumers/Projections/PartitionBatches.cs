using Daybook.Core.Common;
using Daybook.Core.Partition;

namespace Daybook.Projections;

/// <summary>The batches of one partition's feed. Their checkpoint is an offset.</summary>
internal sealed class PartitionBatches : BatchSource
{
    private readonly IProjectionWriter _writer;
    private readonly IEventFeed _feed;
    private readonly CheckpointBounds? _bounds;
    private readonly RunnerReader _reader;
    private readonly DocumentMemory _documents;
    private DecodedBatch _last = DecodedBatch.Nothing;
    private JournalOffset _applied;
    private long _next;

    /// <param name="setup">What is run.</param>
    /// <param name="feed">The feed of the partition, which it reads unless the build replaces it.</param>
    /// <param name="tail">Its place in what others read of the same feed; null when it reads alone.</param>
    internal PartitionBatches(RunnerSetup setup, IEventFeed feed, TailReader? tail)
        : base(setup)
    {
        var context = setup.Context;
        var isMirror = EventAudience.In(context, setup.Writer.Projection.Name).Mirror is not null;
        (_writer, _bounds) = (setup.Writer, CheckpointBounds.On(feed));
        _feed = setup.Build.Feed?.Invoke(isMirror && feed is PartitionFeed owned ? new KeptFeed(owned) : feed) ?? feed;
        _reader = new RunnerReader(setup, _feed, tail);
        _documents = new DocumentMemory(_writer, context.HolderOf(_writer.Projection.Name));
        Status = new RunnerStatus(this, _feed);
    }

    public override RunnerStatus Status { get; }

    public override Epoch Epoch => _feed.Epoch;

    public override IEnumerable<PartitionId> Partitions => field ??= [_feed.Partition];

    public override long Behind => _feed.Head.Value - Next.Value;

    public override bool HasBatch => Behind > 0;

    public override bool WasCut => _reader.WasCut;

    public override IReadOnlyList<ProjectedEvent>? Passable => _last.Skipped.Count == 0 ? _last.Events : null;

    /// <summary>The first record that was neither applied nor passed over.</summary>
    private JournalOffset Next
    {
        get => new(Volatile.Read(ref _next));
        set => Volatile.Write(ref _next, value.Value);
    }

    public override async ValueTask<RunnerInput> StartAsync(CancellationToken stop)
    {
        await ReleaseAsync().ConfigureAwait(false);
        _applied = await _writer.StartAsync(_feed.Partition, _feed.Epoch, stop).ConfigureAwait(false);
        var lostFrom = _bounds is null ? null : await _bounds.CheckAsync(_writer, _applied, stop).ConfigureAwait(false);
        if (lostFrom is null && Setup.Context.Book?.Recovery() is { } recovery)
            _applied = await recovery.RefillAsync(_feed, _writer, _applied, stop).ConfigureAwait(false);
        Next = _applied;
        var head = lostFrom ?? _feed.Head;
        if (_applied > head)
            await _writer.DisownAsync(_feed.Partition, _feed.Epoch, head, stop).ConfigureAwait(false);
        if (Setup.Completeness is { } completeness)
            await completeness.LoadAsync(_applied, stop).ConfigureAwait(false);
        var skipped = await _writer.SkippedAsync(_feed.Partition, stop).ConfigureAwait(false);
        return new RunnerInput.Started(new OffsetCheckpoint(_applied), _applied == head, skipped)
        {
            LostFrom = _applied > head ? head : null,
        };
    }

    public override async ValueTask<RunnerInput> ReadAsync(CancellationToken wait, CancellationToken stop)
    {
        if (await _reader.ReadAsync(Next, wait, stop).ConfigureAwait(false) is not { } read)
            return new RunnerInput.Paused();
        return (_last = read).ToInput();
    }

    public override void PassOver()
    {
        Next = _last.Next;
        DropLast();
    }

    /// <summary>Large documents take several writes. If an event fails, the call for what precedes it continues after those.</summary>
    public override async Task<RunnerInput> ApplyAsync(IProjectionCheckpoint until, RoundMember? member, CancellationToken stop)
    {
        var (limit, events) = (until[_feed.Partition], _last.Events);
        for (var end = BatchDecoder.CountBefore(events, limit); _applied < limit; member = null)
        {
            var first = BatchDecoder.CountBefore(events, _applied);
            var fitting = first + _documents.Fitting(end - first);
            var next = fitting < end ? events[fitting - 1].Recorded.Position.Offset.Plus(1) : limit;
            var count = BatchDecoder.CountBefore(events, next) - first;
            await WriteAsync(count == events.Count ? events : events.GetRange(first, count), next, member, stop).ConfigureAwait(false);
            if (next < limit)
                Status.Report?.Heartbeat();
        }
        Next = limit;
        DropLast();
        return new RunnerInput.Applied();
    }

    public override ValueTask ReleaseAsync()
    {
        DropLast();
        _reader.Reset();
        return default;
    }

    public override ValueTask EndAsync()
    {
        DropLast();
        return new(_reader.EndAsync());
    }

    private async ValueTask WriteAsync(List<ProjectedEvent> events, JournalOffset next, RoundMember? member, CancellationToken stop)
    {
        var batch = new ProjectionBatch(_feed.Partition, _feed.Epoch, _applied, next, events);
        if (_last.Skipped.Count > 0)
            batch = batch with { Skipped = _last.Skipped.FindAll(e => e.Position.Offset >= _applied && e.Position.Offset < next) };
        using var documents = _documents.Take(events.Count);
        using var activity = BookTelemetry.Project(_writer.Projection, batch);
        await ConsumerThreads.CallAsync(
            Setup.Context.Scheduler, () => member is null ? _writer.ApplyAsync(batch, stop) : member.ApplyAsync(batch, stop))
            .ConfigureAwait(false);
        _applied = next;
    }

    private void DropLast()
    {
        _last = DecodedBatch.Nothing;
        _reader.Release();
    }
}

using Daybook.Core.Common;
using Daybook.Core.Partition;
using Daybook.Diagnostics;

namespace Daybook.Projections;

/// <summary>The batches of one partition's feed. Their checkpoint is an offset.</summary>
internal sealed class PartitionBatches : FeedBatches
{
    private readonly IProjectionWriter _writer;
    private readonly DocumentMemory _documents;
    private JournalOffset _applied;

    internal PartitionBatches(RunnerSetup setup)
        : base(setup, setup.Build.Feed?.Invoke(Unwrapped(setup)) ?? setup.Site.Feed)
    {
        _writer = setup.Writer;
        _documents = new DocumentMemory(_writer, setup.Context.HolderOf(_writer.Projection.Name));
        Status = new RunnerStatus(this, Feed);
    }

    public override RunnerStatus Status { get; }

    public override long Behind => Feed.Head.Value - Next.Value;

    public override bool HasBatch => Behind > 0;

    public override IReadOnlyList<ProjectedEvent>? Passable => Last.Skipped.Count == 0 ? Last.Events : null;

    public override async ValueTask<RunnerInput> StartAsync(CancellationToken stop)
    {
        await ReleaseAsync().ConfigureAwait(false);
        _applied = await _writer.StartAsync(Feed.Partition, Feed.Epoch, stop).ConfigureAwait(false);
        var bounds = CheckpointBounds.On(Setup.Site.Feed);
        var lostFrom = bounds is null ? null : await bounds.CheckAsync(_writer, _applied, stop).ConfigureAwait(false);
        if (lostFrom is null && Setup.Context.Book?.Recovery() is { } recovery)
            _applied = await recovery.RefillAsync(Feed, _writer, _applied, stop).ConfigureAwait(false);
        Next = _applied;
        var head = lostFrom ?? Feed.Head;
        if (_applied > head)
            await Setup.DisownAsync(Feed.Partition, Feed.Epoch, head, stop).ConfigureAwait(false);
        if (Setup.Completeness is { } completeness)
            await completeness.LoadAsync(_applied, stop).ConfigureAwait(false);
        var skipped = await _writer.SkippedAsync(Feed.Partition, stop).ConfigureAwait(false);
        return new RunnerInput.Started(new OffsetCheckpoint(_applied), _applied == head, skipped)
        {
            LostFrom = _applied > head ? head : null,
        };
    }

    /// <summary>Large documents take several writes. If an event fails, the call for what precedes it continues after those.</summary>
    public override async Task<RunnerInput> ApplyAsync(IProjectionCheckpoint until, RoundMember? member, CancellationToken stop)
    {
        var (limit, events) = (until[Feed.Partition], Last.Events);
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
        MoveTo(limit);
        return new RunnerInput.Applied();
    }

    /// <summary>What a build that replaces its feed gets.</summary>
    private static IEventFeed Unwrapped(RunnerSetup setup) =>
        setup is { Audience.Mirror: not null, Site.Feed: PartitionFeed owned } ? new KeptFeed(owned) : setup.Site.Feed;

    private async ValueTask WriteAsync(List<ProjectedEvent> events, JournalOffset next, RoundMember? member, CancellationToken stop)
    {
        var batch = new ProjectionBatch(Feed.Partition, Feed.Epoch, _applied, next, events);
        if (Last.Skipped.Count > 0)
            batch = batch with { Skipped = Last.Skipped.FindAll(e => e.Position.Offset >= _applied && e.Position.Offset < next) };
        using var documents = _documents.Take(events.Count);
        var span = Setup.Context.IsObserved ? BookTelemetry.Project(_writer.Projection, batch, stop) : null;
        await span.RunAsync(_ => ConsumerThreads.CallAsync(
            Setup.Context.Scheduler, () => member is null ? _writer.ApplyAsync(batch, stop) : member.ApplyAsync(batch, stop)))
            .ConfigureAwait(false);
        _applied = next;
    }
}

using Daybook.Core.Consumers;

namespace Daybook.Projections;

/// <summary>Passes the events that a build includes to a refold, in the build's order. A <see cref="ReplayScan"/> feeds it.</summary>
internal sealed class BuildReplay
{
    private readonly HostedBuild _build;
    private readonly Func<ProjectionBatch, ValueTask> _apply;
    private HashSet<(StreamId, StreamVersion)> _skipped = [];
    private TransactionPosition _limit = null!;

    /// <param name="build">The build.</param>
    /// <param name="progress">What it includes.</param>
    /// <param name="apply">Gets the batches.</param>
    public BuildReplay(HostedBuild build, ReadModelProgress progress, Func<ProjectionBatch, ValueTask> apply)
    {
        var (mark, position) = OrderMark.Parse(progress.Position);
        var audience = EventAudience.In(build.Context, build.Name);
        _build = build;
        _apply = apply;
        IsByRecord = position is null || mark is { View: ProjectionOrder.ByRecord };
        Audience = position is null || mark is { HasLeft: true } ? audience : audience.InOrderOf(position.Partitions);
        Progress = progress;
        Extend(progress);
    }

    public HostedBuild Build => _build;

    /// <summary>A build by partition is replayed by record too, which is one of the orders that it allows.</summary>
    public bool IsByRecord { get; }

    public EventAudience Audience { get; }

    public ReadModelProgress Progress { get; private set; }

    /// <summary>Where it continues; null for the first record.</summary>
    public TransactionPosition? Next { get; private set; }

    /// <summary>Whether it has passed a place where events were deleted, since this was last reset.</summary>
    public bool HasPassedGap { get; set; }

    /// <summary>Whether it has taken all that it can of <see cref="Progress"/>.</summary>
    public bool HasEnded { get; private set; }

    /// <summary>Set by a scan that it shares with others. It takes nothing more then.</summary>
    public Exception? Failure { get; set; }

    public static BuildReplay Into(IScanRefold refold, HostedBuild build, ReadModelProgress progress, CancellationToken token) =>
        new(build, progress, batch => refold.FoldAsync(batch, token));

    /// <summary>Follows the build, which has applied more events meanwhile.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.Unavailable"/>: its sink has lost commits.</exception>
    public void Extend(ReadModelProgress progress)
    {
        if (Progress.Checkpoints.Any(each => progress.Checkpoints.GetValueOrDefault(each.Key) < each.Value)
            || (Progress.IsEmpty && !progress.HasSameEvents(Progress))) // its view was not known yet
            throw new DaybookException(ErrorCode.Unavailable, "The read model has started again during the refold.");
        var offsets = _build.Index.Map.All.Select(each => progress.Checkpoints.GetValueOrDefault(each));
        _limit = (progress.IsEmpty ? null : OrderMark.Parse(progress.Position).Position)
            ?? TransactionPosition.At(_build.Context.Site.Book()!.Value, offsets);
        _skipped = [.. progress.Skipped];
        Progress = progress;
        HasEnded = progress.IsEmpty;
    }

    /// <summary>Applies the transactions of a run that the build includes.</summary>
    /// <param name="before">The position before the run.</param>
    /// <param name="run">The run.</param>
    /// <param name="isCut">Whether the merge may have more transactions ready.</param>
    /// <param name="isLast">False if the progress may still grow. It then ends before the first transaction that is not included.</param>
    /// <param name="cancellationToken">Stops it.</param>
    public async ValueTask TakeAsync(
        TransactionPosition before, MergedRun run, bool isCut, bool isLast, CancellationToken cancellationToken)
    {
        List<MergedUnit> units = [.. isLast ? run.Units.Where(IsIncluded) : run.Units.TakeWhile(IsIncluded)];
        var isWhole = isLast || units.Count == run.Units.Count;
        var next = isWhole ? run.After : units.Count == 0 ? before : run.PositionAfter(units.Count - 1);
        HasPassedGap |= units.Exists(static unit => unit.LacksEvents);
        if (await DecodeAsync([.. units.SelectMany(unit => unit.Events).Where(Audience.MayGet)], cancellationToken).ConfigureAwait(false)
            is [_, ..] events)
        {
            var batch = new ProjectionBatch(default, default, new OrderedCheckpoint(before).Sum, new OrderedCheckpoint(next).Sum, events)
            {
                NeedsSplitting = IsByRecord,
            };
            await ConsumerThreads.CallAsync(_build.Context.Scheduler, () => _apply(batch)).ConfigureAwait(false);
        }
        Next = next;
        HasEnded = !isWhole || (!isCut && _build.Index.Map.All.All(each => next.NextOf(each) >= _limit.NextOf(each)));
    }

    /// <summary>Applies the events of one stream that the build includes. They must have the positions of its view.</summary>
    /// <returns>How many those are.</returns>
    public async ValueTask<int> TakeStreamAsync(List<RecordedEvent> events, CancellationToken cancellationToken)
    {
        var included = events.TakeWhile(recorded => _limit.Covers(recorded.Position)).ToList();
        var selected = included.FindAll(recorded => !recorded.IsCopy && Audience.MayGet(recorded));
        if (await DecodeAsync(selected, cancellationToken).ConfigureAwait(false) is [_, ..] decoded)
        {
            var batch = new ProjectionBatch(default, default, default, default, decoded);
            await ConsumerThreads.CallAsync(_build.Context.Scheduler, () => _apply(batch)).ConfigureAwait(false);
        }
        return included.Count;
    }

    private bool IsIncluded(MergedUnit unit) => _limit.Covers(unit.Position);

    private async ValueTask<List<ProjectedEvent>> DecodeAsync(List<RecordedEvent> events, CancellationToken cancellationToken)
    {
        var context = _build.Context;
        await context.Decoder.PrepareAsync(events, cancellationToken).ConfigureAwait(false);
        var decoded = BatchDecoder.Decode(new(default, default, events), default, _build.Name, context.Decoder,
            recorded => _skipped.Contains((recorded.Stream, recorded.Version)), static _ => false);
        return decoded.Poison is { } poison ? throw poison : Audience.Sift(decoded, _build.Name, context.Logger).Events;
    }
}

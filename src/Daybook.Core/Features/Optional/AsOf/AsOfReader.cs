using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Core.Partition;

namespace Daybook.Core.Features;

/// <summary>Reads single streams of a partition as of a time, starting from the last snapshot before it.</summary>
/// <param name="partition">The partition.</param>
/// <param name="journal">Its journal.</param>
/// <param name="streams">Folds its streams.</param>
/// <param name="index">Knows their snapshots.</param>
/// <param name="deleted">Dates the deleted events whose times are unknown.</param>
internal sealed class AsOfReader(
    PartitionId partition, JournalReader journal, EventStreamReader streams, IMilestones index, DeletionTime deleted)
{
    private const int PageEvents = 256;
    private const int PageBytes = 1024 * 1024;

    public static AsOfReader Of(PartitionOwner owner) =>
        new(owner.Id, owner.Journal.Reader, owner.Reads.Streams, owner.Reads.Milestones, owner.Reads.Deleted);

    public static AsOfReader Of(StoredPartition stored) => new(stored.Id, stored.Journal, stored.Reader, stored, stored.Deleted);

    /// <summary>The version at a moment, and the state in the form in which states are kept.</summary>
    /// <exception cref="DaybookException">An event cannot be read or folded. <see cref="ErrorCode.Truncated"/>: one that the state
    /// needs was deleted.</exception>
    public async ValueTask<PastState> FoldAsync(
        string stream, StreamView view, AggregateModel model, AsOfPoint point, FoldWatch? watch, CancellationToken cancellationToken)
    {
        try
        {
            var stretch = await FindAsync(stream, view, point, cancellationToken).ConfigureAwait(false);
            var (version, state) = await FoldAsync(stretch, model, point, watch, cancellationToken).ConfigureAwait(false);
            return new PastState(version, state, view.Version);
        }
        catch (DaybookException e) when (e.Code == ErrorCode.Truncated)
        {
            throw Deleted(stream, point, e);
        }
    }

    /// <summary>The records after the last milestone up to <see cref="AsOfPoint.Start"/> whose commands may count for the moment in this
    /// stream or in another one. That includes all of them that count here.</summary>
    public async ValueTask<List<DatedRecord>> ListAsync(
        string stream, StreamView view, AsOfPoint point, CancellationToken cancellationToken)
    {
        try
        {
            var stretch = await FindAsync(stream, view, point, cancellationToken).ConfigureAwait(false);
            var (found, times) = (new List<DatedRecord>(), stretch.View.Times);
            await foreach (var slice in stretch.ReadAsync(journal, streams.Places, cancellationToken).ConfigureAwait(false))
            {
                var (time, slack) = (slice.Metadata.Time.UtcTicks, slice.HasOwnTime ? JournalClock.Tolerance.Ticks : 0);
                if (time > point.Horizon || (time > 0 && time - slack <= point.Time))
                    found.Add(new DatedRecord(slice.FirstVersion, slice.Metadata.CommandId, time, slack));
                else if (times.Latest <= point.Horizon && time - slack - times.Lag > point.Time)
                    break;
            }
            return found;
        }
        catch (DaybookException e) when (e.Code == ErrorCode.Truncated)
        {
            throw Deleted(stream, point, e);
        }
    }

    private static DaybookException Deleted(string stream, AsOfPoint point, DaybookException cause) => new(ErrorCode.Truncated,
        $"The state of '{stream}' as of {new DateTime(point.Time, DateTimeKind.Utc):O} needs events that were deleted. Choose a later " +
        $"time, or read it from a backup. {cause.Message}", cause);

    /// <summary>A snapshot that was taken since the stream was first read is no start: it would hide the records in between.</summary>
    private async ValueTask<StreamStretch> FindAsync(string stream, StreamView view, AsOfPoint point, CancellationToken cancellationToken)
    {
        for (var time = point.Start; ;)
        {
            var found = await StreamStretch.FindAsync(journal, index, deleted, stream, view, time, cancellationToken).ConfigureAwait(false);
            if (point.Version is not { } end || found.Start.Version <= end || found.Start.Latest <= 0)
                return found;
            time = found.Start.Latest - 1;
        }
    }

    /// <summary>Folds while it looks for the end. If the snapshot is not usable, it finds the end first and leaves the rest to the rules
    /// for outdated snapshots.</summary>
    private async ValueTask<(long Version, object? State)> FoldAsync(
        StreamStretch stretch, AggregateModel model, AsOfPoint point, FoldWatch? watch, CancellationToken cancellationToken)
    {
        var atStart = stretch.View with { Snapshot = stretch.Start.Snapshot, SnapshotVersion = stretch.Start.Version, Inline = null };
        var state = await streams.TrustedSnapshotAsync(stretch.Stream, atStart, model, watch, cancellationToken).ConfigureAwait(false);
        var (version, page, bytes) = (stretch.Start.Version, new List<RecordedEvent>(), 0L);
        var folds = state is not null || version == 0;
        var slices = stretch.ReadAsync(journal, streams.Places, cancellationToken);
        await foreach (var slice in IncludedAsync(slices, point).ConfigureAwait(false))
        {
            (version, folds) = (slice.LastVersion, folds && !slice.HasExpired);
            if (!folds)
                continue;
            page.AddRange(slice.Events(partition));
            if ((bytes += slice.Encoded.Length) < PageBytes && page.Count < PageEvents)
                continue;
            state = await EventStreamReader.FoldAsync(model, state, page, watch, isPrivate: true, cancellationToken).ConfigureAwait(false);
            (page, bytes) = ([], 0);
        }
        return (version, folds
            ? await EventStreamReader.FoldAsync(model, state, page, watch, isPrivate: true, cancellationToken).ConfigureAwait(false)
            : await streams.FoldAsync(stretch.Stream, version >= stretch.View.SnapshotVersion ? stretch.View : atStart, model, version,
                cancellationToken, watch).ConfigureAwait(false));
    }

    /// <summary>A record that is dated beyond the horizon counts only if a later one shows that it was written in time.</summary>
    private static async IAsyncEnumerable<StreamSlice> IncludedAsync(IAsyncEnumerable<StreamSlice> slices, AsOfPoint point)
    {
        var ahead = new Queue<StreamSlice>();
        await foreach (var slice in slices.ConfigureAwait(false))
        {
            var time = slice.Metadata.Time.UtcTicks;
            if (point.Version is { } end ? slice.LastVersion > end : time > point.Time && time <= point.Horizon)
                break;
            ahead.Enqueue(slice);
            while ((time <= point.Time || point.Version is not null) && ahead.TryDequeue(out var next))
                yield return next;
        }
    }
}

using System.Runtime.CompilerServices;
using Daybook.Core.Common;
using Daybook.Core.Log;

namespace Daybook.Core.Features;

/// <summary>The part of a stream from the last milestone up to a time on.</summary>
/// <param name="Stream">The stream.</param>
/// <param name="View">Its head, with the times of all its events.</param>
/// <param name="Start">That milestone.</param>
/// <param name="Next">The record of the next one, or else the stream's last.</param>
/// <param name="Time">That time.</param>
internal sealed record StreamStretch(string Stream, StreamView View, Milestone Start, StreamMark Next, long Time)
{
    /// <summary>Without a snapshot, a stream up to this length is read by its chain.</summary>
    private const int ShortStream = 16;

    public static async ValueTask<StreamStretch> FindAsync(JournalReader journal, IMilestones index, DeletionTime deleted, string stream,
        StreamView view, long time, CancellationToken cancellationToken)
    {
        var last = view.SnapshotVersion == view.Version ? view.Last : Location.None;
        IReadOnlyList<Milestone>? near = view.Times.Undated > 0 ? null
            : view.Snapshot.IsNone ? []
            : view.Times.Latest <= time ? [new Milestone(view.Times.Latest, view.SnapshotVersion, last, view.Snapshot)]
            : await index.NearAsync(stream, time, cancellationToken).ConfigureAwait(false);
        if (near is not null && Among(near, stream, view, time) is var indexed
            && !await indexed.MayBeDatedEarlyAsync(journal, cancellationToken).ConfigureAwait(false))
            return indexed;
        var survey = await StreamSurvey.RunAsync(journal, deleted, stream, view, cancellationToken).ConfigureAwait(false);
        if (survey.Undated > 0)
            await index.KeepAsync(stream, survey, cancellationToken).ConfigureAwait(false);
        return Among(survey.Milestones, stream, view with { Times = survey.Times }, time);
    }

    /// <summary>Its records, oldest first.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.Truncated"/>: some were deleted, and may be dated after the time.
    /// </exception>
    public IAsyncEnumerable<StreamSlice> ReadAsync(JournalReader journal, IStreamPlaces? places, CancellationToken cancellationToken) =>
        FollowAsync(journal, places, cancellationToken).Select(slice => !Placeholder.Is(slice) || View.Times.Latest <= Time ? slice
            : throw new DaybookException(ErrorCode.Truncated,
                $"The events up to version {slice.LastVersion} were truncated before the book was re-partitioned."));

    private static StreamStretch Among(IReadOnlyList<Milestone> near, string stream, StreamView view, long time)
    {
        var known = near.Where(each => each.Version <= view.Version).ToList();
        var start = known.Where(each => each.Latest <= time).MaxBy(each => each.Version) ?? Milestone.Start;
        var next = known.Where(each => each.Version > start.Version && !each.Last.IsNone).MinBy(each => each.Version);
        return new(stream, view, start, next is null ? new(view.Last, view.Version) : new(next.Last, next.Version), time);
    }

    /// <summary>Release 0.3.0 gave a placeholder the time of the record before it, a pending timer, and has stored that in the index.
    /// </summary>
    private async ValueTask<bool> MayBeDatedEarlyAsync(JournalReader journal, CancellationToken cancellationToken)
    {
        if (Start.Last.IsNone || journal.Manifest.States.Value == 0)
            return false;
        try
        {
            var slice = await new RecordReader(journal).ReadSliceAsync(Start.Last, Stream, cancellationToken).ConfigureAwait(false);
            return Placeholder.Is(slice) && slice.FirstVersion > 1 && Placeholder.LatestOf(slice) is null;
        }
        catch (DaybookException e) when (e.Code == ErrorCode.Truncated)
        {
            return false;
        }
    }

    /// <summary>The records up to the next milestone are few or close together, so following their chain costs less than looking up their
    /// places.</summary>
    private async IAsyncEnumerable<StreamSlice> FollowAsync(
        JournalReader journal, IStreamPlaces? places, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var from = Start.Version + 1;
        if (Next.Version - Start.Version <= (View.Snapshot.IsNone ? ShortStream : StreamSearch.Near))
        {
            var near = new StreamChain(journal, Stream, places: null).ForwardsAsync(Next, from, Next.Version, cancellationToken);
            await foreach (var slice in near.ConfigureAwait(false))
                yield return slice;
            from = Next.Version + 1;
        }
        var rest = new StreamChain(journal, Stream, places)
            .ForwardsAsync(new(View.Last, View.Version), from, View.Version, cancellationToken);
        await foreach (var slice in rest.ConfigureAwait(false))
            yield return slice;
    }
}

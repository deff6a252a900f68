using System.Runtime.CompilerServices;

namespace Daybook.Core.Log;

/// <summary>The part of a stream from the last milestone up to a time on.</summary>
/// <param name="Stream">The stream.</param>
/// <param name="View">Its head, with the times of all its events.</param>
/// <param name="Start">That milestone.</param>
/// <param name="Next">The record of the next one, or else the stream's last.</param>
internal sealed record StreamStretch(string Stream, StreamView View, Milestone Start, StreamMark Next)
{
    /// <summary>Without a snapshot, a stream up to this length is read by its chain.</summary>
    private const int ShortStream = 16;

    public static async ValueTask<StreamStretch> FindAsync(
        JournalReader journal, IMilestones index, string stream, StreamView view, long time, CancellationToken cancellationToken)
    {
        IReadOnlyList<Milestone>? near = view.Times.Undated > 0 ? null
            : view.Snapshot.IsNone ? []
            : view.Times.Latest <= time ? [new Milestone(view.Times.Latest, view.SnapshotVersion, default, view.Snapshot)]
            : await index.NearAsync(stream, time, cancellationToken).ConfigureAwait(false);
        if (near is null)
        {
            var survey = await StreamSurvey.RunAsync(journal, stream, view, cancellationToken).ConfigureAwait(false);
            if (survey.Undated > 0)
                await index.KeepAsync(stream, survey, cancellationToken).ConfigureAwait(false);
            (near, view) = (survey.Milestones, view with { Times = survey.Times });
        }
        var known = near.Where(each => each.Version <= view.Version).ToList();
        var start = known.Where(each => each.Latest <= time).MaxBy(each => each.Version) ?? Milestone.Start;
        var next = known.Where(each => each.Version > start.Version && !each.Last.IsNone).MinBy(each => each.Version);
        return new(stream, view, start, next is null ? new(view.Last, view.Version) : new(next.Last, next.Version));
    }

    /// <summary>Its records, oldest first. Those up to the next milestone are few or close together, so following their chain costs
    /// less than looking up their places.</summary>
    public async IAsyncEnumerable<StreamSlice> ReadAsync(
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

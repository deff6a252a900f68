using System.Text;
using Daybook.Core.Common;

namespace Daybook.Core.Log;

/// <summary>The times and snapshots of a stream that the index does not know them of, found by following its whole chain.</summary>
/// <param name="Undated">The <see cref="StreamTimes.Undated"/> that the stream had.</param>
/// <param name="Early">The times of the events up to that version.</param>
/// <param name="Times">The times of all events. Truncated ones count with the latest time that they can have.</param>
/// <param name="Milestones">Oldest first.</param>
internal sealed record StreamSurvey(long Undated, StreamTimes Early, StreamTimes Times, IReadOnlyList<Milestone> Milestones)
{
    public static async ValueTask<StreamSurvey> RunAsync(
        JournalReader journal, DeletionTime deleted, string stream, StreamView view, CancellationToken cancellationToken)
    {
        var walk = new Walk(journal, deleted, stream, view);
        await walk.RunAsync(cancellationToken).ConfigureAwait(false);
        var (times, early, milestones) = (default(StreamTimes), default(StreamTimes), new List<Milestone>());
        foreach (var (end, snapshot, own) in walk.Stretches)
        {
            times = own.After(times);
            early = end.Version <= view.Times.Undated ? times : early;
            if (!snapshot.IsNone)
                milestones.Add(new Milestone(times.Latest, end.Version, end.At, snapshot));
        }
        return new(view.Times.Undated, early, times, milestones);
    }

    /// <summary>Consecutive records, the snapshot after the last of them if there is one, and their times.</summary>
    private readonly record struct Stretch(StreamMark End, Location Snapshot, StreamTimes Times);

    /// <summary>A snapshot is nearly always in the entry of its last event, so the walk sees it without another read.</summary>
    private sealed class Walk(JournalReader journal, DeletionTime deleted, string stream, StreamView view)
    {
        private readonly RecordReader _records = new(journal);
        private readonly byte[] _name = Encoding.UTF8.GetBytes(stream);
        private readonly Dictionary<long, Location> _snapshots = new() { [view.SnapshotVersion] = view.Snapshot };
        private (LedgerId Ledger, uint Entry)? _searched;

        /// <summary>The time of the record after the current one; null at the end of the stream.</summary>
        private long? _next;

        /// <summary>Oldest first.</summary>
        public Stack<Stretch> Stretches { get; } = [];

        public async ValueTask RunAsync(CancellationToken cancellationToken)
        {
            var mark = new StreamMark(view.Last, view.Version);
            try
            {
                while (mark.Version > 0)
                {
                    NoteSnapshots(await _records.EntryAsync(mark.At, cancellationToken).ConfigureAwait(false));
                    var slice = await _records.ReadSliceAsync(mark.At, stream, cancellationToken).ConfigureAwait(false);
                    if (slice.LastVersion != mark.Version)
                        throw StreamChain.Misplaced(mark, slice);
                    Add(mark, !Placeholder.Is(slice) ? slice.Metadata.Time.UtcTicks
                        : Placeholder.LatestOf(slice) ?? await BoundAsync(mark, cancellationToken).ConfigureAwait(false));
                    mark = slice.Before;
                }
            }
            catch (DaybookException e) when (e.Code == ErrorCode.Truncated)
            {
                Add(mark, await BoundAsync(mark, cancellationToken).ConfigureAwait(false));
            }
        }

        /// <summary>Deleted events whose times were not kept count as no later than the next record, or than their deletion. The
        /// difference matters only for a snapshot right after them.</summary>
        private async ValueTask<long> BoundAsync(StreamMark mark, CancellationToken cancellationToken)
        {
            if (_next is { } next && !_snapshots.ContainsKey(mark.Version))
                return next;
            var bound = await deleted.FindAsync(cancellationToken).ConfigureAwait(false);
            return _next is { } later ? Math.Min(later, bound) : Math.Max(view.Times.Latest, bound);
        }

        private void Add(StreamMark mark, long time)
        {
            if (_snapshots.Remove(mark.Version, out var snapshot) || mark.Version == view.Times.Undated || Stretches.Count == 0)
                Stretches.Push(new Stretch(mark, snapshot, default));
            var later = Stretches.Pop();
            Stretches.Push(later with { Times = later.Times.After(StreamTimes.Of(time)) });
            _next = time;
        }

        private void NoteSnapshots(JournalEntry entry)
        {
            if (_searched == (entry.Ledger, entry.Entry))
                return;
            _searched = (entry.Ledger, entry.Entry);
            for (var cursor = entry.Records; cursor.MoveNext();)
            {
                if (cursor.Kind == RecordKind.Snapshot && SnapshotRecord.Read(cursor.Body) is var found
                    && found.Stream.SequenceEqual(_name))
                    _snapshots.TryAdd(found.Version, new Location(entry.Ledger, entry.Entry, cursor.Start));
            }
        }
    }
}

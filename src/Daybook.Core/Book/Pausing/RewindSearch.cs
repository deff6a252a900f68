using Daybook.Core.Log;
using Daybook.Core.Partition;
using Daybook.Reactions;

namespace Daybook;

/// <summary>Finds what a rewind repeats in one partition. It reads those records, and about as many before them.</summary>
internal sealed class RewindSearch(RewindableRun run, BookProgress book, string reaction)
{
    private const int RecordsAtOnce = 512;

    private readonly PartitionFeed _feed = run.Feed;
    private readonly JournalOffset _handled = run.Handled;
    private readonly IReadOnlyList<HandledRecord> _ahead = run.Ahead;
    private readonly CommandCut _commands = new(run.Feed, run.Owners, book.Storage.Former?.CopiedEndOf(run.Feed.Partition) ?? default);

    /// <summary>Nothing before this offset is repeated.</summary>
    private JournalOffset _floor;
    private HashSet<Guid> _skipped = [];

    /// <exception cref="DaybookException"><see cref="ErrorCode.Truncated"/>: a reaction cannot read on from the offset.</exception>
    public static async Task RequireReadableAsync(PartitionFeed feed, JournalOffset target, CancellationToken cancellationToken)
    {
        if (await ReadableFromAsync(feed, target, cancellationToken).ConfigureAwait(false) is var first && first > target)
            throw new DaybookException(ErrorCode.Truncated,
                $"Partition {feed.Partition} was truncated, so a reaction cannot go back to offset {target}. " +
                $"Preview a rewind to a time, or to position {new Position(feed.Partition, first)} or a later one.");
    }

    public async Task<RewindFinding> FindAsync(RewindStart start, CancellationToken cancellationToken)
    {
        if (!start.IncludesUnhandled)
        {
            var state = await book.Storage.Progress.ReadAsync(reaction, _feed.Partition, cancellationToken).ConfigureAwait(false);
            _floor = new(state?.History[0][ProgressHistory.Offset] ?? 0);
            _skipped = await SkippedEvents.ReadAsync(book.Storage, run.Name, cancellationToken).ConfigureAwait(false);
        }
        if (start.Command is { } command)
            return new(await ByCommandAsync(command, cancellationToken).ConfigureAwait(false), null);
        OrderKey? place = start.Offset is { } offset
            ? new OrderKey(await PlaceOfAsync(offset, cancellationToken).ConfigureAwait(false), new(_feed.Partition, offset))
            : null;
        if (!run.IsByCommand || start.Place is not null)
            return new(await ByRecordAsync(start, cancellationToken).ConfigureAwait(false), place);
        if (place is { } record)
            return new(null, await _commands.CommandOfAsync(record, cancellationToken).ConfigureAwait(false));
        var bound = await BeforeAsync(start.Time!.Value, cancellationToken).ConfigureAwait(false);
        var first = bound < _feed.Start ? _feed.Start : bound;
        return new(null, await _commands.FirstSinceAsync(start.Time.Value, first, cancellationToken).ConfigureAwait(false));
    }

    /// <summary>Counts the events that earlier rewinds have yet to repeat. An open dashboard keeps asking, so the count is kept.</summary>
    public async Task<long> CountPendingAsync(bool includesSkipped, CancellationToken cancellationToken)
    {
        var until = run.RepeatsUntil < _feed.Head ? run.RepeatsUntil : _feed.Head;
        if (_handled >= until)
            return 0;
        if (!includesSkipped)
            _skipped = await SkippedEvents.ReadAsync(book.Storage, run.Name, cancellationToken).ConfigureAwait(false);
        var basis = (_handled, until, _ahead.Count, _skipped.Count);
        if (run.Pending is { } known && known.Basis == basis)
            return known.Events;
        long events = 0;
        for (var next = await ReadableFromAsync(_feed, _handled, cancellationToken).ConfigureAwait(false); next < until;)
        {
            var batch = await _feed.ReadPastCutCommitsAsync(next, RecordsAtOnce, null, cancellationToken).ConfigureAwait(false);
            var pending = batch.Events.Where(each => each.Position.Offset < until && !_ahead.Contains(RecordOf(each)));
            events += await CountAsync(pending, cancellationToken).ConfigureAwait(false);
            next = batch.Next;
        }
        run.Pending = new(basis, events);
        return events;
    }

    private static HandledRecord RecordOf(RecordedEvent recorded) => new(recorded.Position.Offset.Value, recorded.Metadata.CommandId.Value);

    private JournalOffset Limited(JournalOffset offset) => offset < _floor ? _floor : offset;

    private ValueTask<int> CountAsync(IEnumerable<RecordedEvent> events, CancellationToken cancellationToken) => run.CountAsync(
        _skipped.Count == 0 ? events : events.Where(each => !_skipped.Contains(SkippedEvents.IdOf(run.Name, each))), cancellationToken);

    /// <summary>It includes the records that the reaction has handled ahead of its checkpoint.</summary>
    private async Task<RewindShare> ByCommandAsync(OrderKey command, CancellationToken cancellationToken)
    {
        var bound = Limited(await BeforeAsync(command.Sequence, cancellationToken).ConfigureAwait(false));
        var first = await ReadableFromAsync(_feed, bound, cancellationToken).ConfigureAwait(false);
        var end = new JournalOffset(Math.Min(_feed.Head.Value, _ahead.Select(each => each.Offset + 1).Append(_handled.Value).Max()));
        var (cut, earlier) = await _commands.CutAsync(command, first, end, cancellationToken).ConfigureAwait(false);
        var target = cut < _handled ? cut : _handled;
        var ahead = new List<HandledRecord>();
        RecordedEvent? oldest = null;
        long events = 0;
        for (var next = first; next < end;)
        {
            var batch = await _feed.ReadPastCutCommitsAsync(next, RecordsAtOnce, null, cancellationToken).ConfigureAwait(false);
            var handled = batch.Events.Where(each => each.Position.Offset < _handled || _ahead.Contains(RecordOf(each))).ToList();
            oldest ??= handled.FirstOrDefault();
            ahead.AddRange(handled.Where(each => each.Position.Offset >= target && !IsRepeated(each)).Select(RecordOf).Distinct());
            events += await CountAsync(handled.Where(IsRepeated), cancellationToken).ConfigureAwait(false);
            next = batch.Next;
        }
        var mayLackEvents = bound < first && (oldest is null || !RewindStart.Precedes(OrderKey.Of(oldest), command));
        return new RewindShare(target, _handled, events, mayLackEvents, ahead);

        bool IsRepeated(RecordedEvent recorded) => recorded.Position.Offset >= cut && !earlier.Contains(recorded.Position.Offset);
    }

    private async Task<RewindShare> ByRecordAsync(RewindStart start, CancellationToken cancellationToken)
    {
        var bound = Limited(start.Offset ?? (start.Time is { } time
            ? await BeforeAsync(time, cancellationToken).ConfigureAwait(false)
            : await BeforeAsync(start.Place!.Value, cancellationToken).ConfigureAwait(false)));
        JournalOffset? target = start.Offset is not null && bound < _handled ? bound : null;
        var first = await ReadableFromAsync(_feed, bound, cancellationToken).ConfigureAwait(false);
        var mayLackEvents = bound < first;
        long events = 0;
        for (var next = first; next < _handled;)
        {
            var batch = await _feed.ReadPastCutCommitsAsync(next, RecordsAtOnce, null, cancellationToken).ConfigureAwait(false);
            var handled = batch.Events.Where(each => each.Position.Offset < _handled).ToList();
            if (target is null)
            {
                mayLackEvents &= handled.Count == 0 || start.IsReachedBy(handled[0]);
                target = handled.Find(start.IsReachedBy)?.Position.Offset;
            }
            events += await CountAsync(handled.Where(each => each.Position.Offset >= target), cancellationToken).ConfigureAwait(false);
            next = batch.Next;
        }
        return new RewindShare(target ?? _handled, _handled, events, mayLackEvents, []);
    }

    /// <summary>The place of a record in the book's order.</summary>
    /// <exception cref="DaybookException">The journal does not have the record.</exception>
    private async Task<SequenceNumber> PlaceOfAsync(JournalOffset offset, CancellationToken cancellationToken)
    {
        await RequireReadableAsync(_feed, offset, cancellationToken).ConfigureAwait(false);
        if (offset >= _feed.Head)
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"Partition {_feed.Partition} ends before offset {_feed.Head}. Pass the position of one of this book's events.");
        if (await _feed.NumberAtAsync(offset, cancellationToken).ConfigureAwait(false) is { IsStored: true } stored)
            return stored;
        var batch = await _feed.ReadPastCutCommitsAsync(offset, 1, null, cancellationToken).ConfigureAwait(false);
        return batch.Events.FirstOrDefault(each => each.Position.Offset == offset)?.Sequence
            ?? throw new DaybookException(ErrorCode.InvalidArgument,
                $"There is no event at {new Position(_feed.Partition, offset)}. Pass the position of an event, or a time.");
    }

    /// <summary>The first offset from a given one on that is not followed by a commit of truncated events.</summary>
    private static async Task<JournalOffset> ReadableFromAsync(PartitionFeed feed, JournalOffset from, CancellationToken cancellationToken)
    {
        var first = from < feed.Start ? feed.Start : from;
        var safe = feed.FirstReadable;
        for (var next = first; next < safe;)
        {
            var batch = await feed.ReadPastCutCommitsAsync(next, RecordsAtOnce, null, cancellationToken).ConfigureAwait(false);
            next = batch.Next < safe ? batch.Next : safe;
            first = batch.HasCutCommit ? next : first;
        }
        return first;
    }

    /// <summary>Stamps are not in order, so they cannot be bisected. But what the reaction had handled by a time was written before it.
    /// </summary>
    private async Task<JournalOffset> BeforeAsync(DateTimeOffset time, CancellationToken cancellationToken)
    {
        var state = await book.Storage.Progress.ReadAsync(reaction, _feed.Partition, cancellationToken).ConfigureAwait(false);
        var safe = time.ToUnixTimeSeconds() - (long)JournalClock.Tolerance.TotalSeconds;
        return state is not null && state.History[0][ProgressHistory.Time] <= safe ? ProgressHistory.At(state.History, safe) : default;
    }

    /// <summary>Goes back in growing steps. A record without a stored number proves nothing.</summary>
    private async Task<JournalOffset> BeforeAsync(SequenceNumber place, CancellationToken cancellationToken)
    {
        for (long step = 1; _handled.Value - step >= _feed.Start.Value; step *= 2)
        {
            var number = await _feed.NumberAtAsync(_handled.Plus(-step), cancellationToken).ConfigureAwait(false);
            if (number.IsStored && number < place)
                return _handled.Plus(1 - step);
        }
        return default;
    }
}

using System.Runtime.CompilerServices;
using Daybook.Core.Log;
using Daybook.Core.Model;

namespace Daybook.Core.Consumers;

/// <summary>Reads the events of all streams, merged over the partitions.</summary>
internal sealed class BookReader(TransactionReaders journals, CurrentModel models)
{
    /// <summary>About the most records that all partitions together read ahead.</summary>
    private const int RecordsAhead = 65_536;

    public CurrentModel Models => models;

    private IFeedSource Feeds => journals.Feeds;

    public ReadSession NewSession(ReadKind kind = ReadKind.Finite) => new(journals.Removals, kind);

    /// <summary>Makes one reader's access to the bounds of the journals.</summary>
    public BoundRequest NewBounds()
    {
        var source = journals.Source();
        return (partition, seen, token) => journals.AskAsync(partition, () => source.BoundAsync(partition, seen, token));
    }

    /// <summary>Checks a filter.</summary>
    public EventSelection SelectionOf(EventFilter? filter) => new(filter, Feeds.Map, models);

    /// <summary>The position after the last event of each partition.</summary>
    public async ValueTask<BookPosition> HeadAsync(CancellationToken cancellationToken)
    {
        var all = SelectionOf(null);
        var (book, opened) = (await Feeds.BookAsync(cancellationToken).ConfigureAwait(false),
            await OpenAsync(all, null, needsEnds: true, cancellationToken).ConfigureAwait(false));
        return new BookPosition(book, Array.ConvertAll(opened, feed => new ReadPlace(feed.End)));
    }

    /// <summary>The offset after the last record of a partition.</summary>
    public async ValueTask<JournalOffset> EndOfAsync(PartitionId partition, CancellationToken cancellationToken) =>
        (await Feeds.MeasureAsync(partition, default, null, cancellationToken).ConfigureAwait(false)).End;

    /// <summary>Reads from a position on.</summary>
    /// <param name="from">The position; null for the first event that is kept.</param>
    /// <param name="filter">Which events; null for all.</param>
    /// <param name="isEndless">Whether to go on after what there is now.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    public async IAsyncEnumerable<BookEvent> ReadAsync(
        BookPosition? from, EventFilter? filter, bool isEndless, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await FilterNames.CheckAsync(this, filter, mayFail: true, cancellationToken).ConfigureAwait(false);
        from = BookPosition.Beginning.Equals(from) ? null : from;
        var session = new ReadSession(journals.Removals, isEndless ? ReadKind.Endless : ReadKind.Finite)
        {
            IsCurrent = !isEndless,
            FailsAt = filter is { SkipsExpired: true } ? MissedEvents.None : from is null ? MissedEvents.New : MissedEvents.All,
        };
        while (session.TryBegin())
        {
            await foreach (var batch in ReadBatchesAsync(from, filter, session, cancellationToken).ConfigureAwait(false))
            {
                BookEvent? last = null;
                foreach (var found in batch.Events)
                {
                    if (!await session.MayDeliverAsync(cancellationToken).ConfigureAwait(false))
                    {
                        from = last?.Checkpoint ?? found.Before;
                        break;
                    }
                    yield return (last = found).Value;
                }
                if (session.IsStale)
                    break;
            }
        }
    }

    /// <summary>The same in batches, each of one partition; those without a wanted event are among them.</summary>
    public async IAsyncEnumerable<EventBatch> ReadBatchesAsync(
        BookPosition? from, EventFilter? filter, ReadSession session, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        var selection = new EventSelection(filter, Feeds.Map, models, findsExpired: session.FailsAt == MissedEvents.All);
        var needsEnds = session is { IsCurrent: true, First: null };
        var (position, opened) = await BeginAsync(from, selection, needsEnds, cancellationToken).ConfigureAwait(false);
        var (ends, fromCut) = session.First ??= (opened.ToDictionary(feed => feed.Partition, feed => feed.End),
            [.. opened.Where(feed => feed.Start.Value > 0 && position.Places[feed.Partition.Value].Next == feed.Start)
                .Select(feed => feed.Partition)]);
        var merged = new MergedFeeds(
            Math.Clamp(RecordsAhead / opened.Length, 16, 512), journals.Retries, Feeds.Closing, journals.Scheduler, Feeds.Memory)
        {
            Bounds = session.IsEndless ? NewBounds() : journals.Source().WithoutDelays.BoundAsync,
        };
        await using var disposing = merged.ConfigureAwait(false);
        foreach (var feed in opened)
            merged.Add(feed, position.Places[feed.Partition.Value].Next, session.IsEndless ? new(long.MaxValue) : ends[feed.Partition]);
        while (await merged.NextAsync(cancellationToken).ConfigureAwait(false) is { } next)
        {
            if (!fromCut.Contains(next.Partition))
                CutCommits.RequireNone(next.Batch, next.Partition);
            if (session.FailsAt == MissedEvents.All || (session.FailsAt == MissedEvents.New && next.Batch.First >= ends[next.Partition]))
                selection.RequireNoneExpired(next.Batch, next.Partition);
            var events = selection.CountedIn(next.Batch);
            await models.Now.Codec.PrepareAsync(events, cancellationToken).ConfigureAwait(false);
            var after = new ReadPlace(next.Batch.Next);
            yield return new EventBatch(Select(events, next.Partition, selection, position), after);
            position = position.With(next.Partition, after);
        }
    }

    /// <summary>A copy of an event, as a reader with a filter would get it at a position.</summary>
    public async ValueTask<BookEvent> PresentAsync(
        RecordedEvent copy, BookPosition at, EventFilter filter, CancellationToken cancellationToken)
    {
        await models.Now.Codec.PrepareAsync([copy], cancellationToken).ConfigureAwait(false);
        return new BookEvent(SelectionOf(filter).Present(copy), at, new ReadPlace(copy.Position.Offset.Plus(1)), Decode);
    }

    /// <summary>Checks a position from which somebody will read, or finds the first event that is kept.</summary>
    /// <param name="from">The position. Only its places in the selected partitions count: a group's reader never moves the others.</param>
    /// <param name="selection">What will be read.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <exception cref="DaybookException">It is no position of this book, or cannot be read from.</exception>
    public async ValueTask<BookPosition> StartOfAsync(BookPosition? from, EventSelection selection, CancellationToken cancellationToken) =>
        (await BeginAsync(from, from is null ? SelectionOf(null) : selection, needsEnds: false, cancellationToken).ConfigureAwait(false))
            .Position;

    private async ValueTask<(BookPosition Position, MeasuredFeed[] Opened)> BeginAsync(BookPosition? from, EventSelection selection,
        bool needsEnds, CancellationToken cancellationToken)
    {
        var book = await Feeds.BookAsync(cancellationToken).ConfigureAwait(false);
        if (from is not null && from.Book != book && await Feeds.FormerAsync(cancellationToken).ConfigureAwait(false) is { } former
            && former.Book == from.Book)
            from = former.Find(selection.GroupIn(former.FormerMap()) is { } only ? FormerPositions.OnlyIn(from, only) : from, book);
        if (from is not null)
            PositionCheck.Book(from.Book, from.Places.Length, book, Feeds.Partitions);
        var opened = await OpenAsync(selection, from, needsEnds, cancellationToken).ConfigureAwait(false);
        var position = from ?? Start(book, opened);
        foreach (var feed in opened)
        {
            PositionCheck.Start(feed.Partition, position.Places[feed.Partition.Value].Next, feed.Start);
            PositionCheck.End(feed.Partition, position.Places[feed.Partition.Value], feed.End);
        }
        return (position, opened);
    }

    /// <summary>With <c>needsEnds</c>, each feed ends after all commands that were acknowledged before the call.</summary>
    private Task<MeasuredFeed[]> OpenAsync(EventSelection selection, BookPosition? from, bool needsEnds, CancellationToken token) =>
        Task.WhenAll(selection.Partitions.Select(async partition =>
        {
            var seen = from?.Places[partition.Value].Next ?? default;
            var end = needsEnds ? await journals.Barrier.PassAsync(partition, prefix: "", token).ConfigureAwait(false) : default;
            return await journals.Retries.RunAsync(
                _ => Feeds.MeasureAsync(partition, end > seen ? end : seen, selection.Ranges, token), isEndless: false, token)
                .ConfigureAwait(false);
        }));

    private BookPosition Start(Guid book, MeasuredFeed[] opened)
    {
        var places = new ReadPlace[Feeds.Partitions];
        foreach (var feed in opened)
            places[feed.Partition.Value] = new ReadPlace(feed.Start);
        return new BookPosition(book, places);
    }

    /// <summary>The events of a batch that were not seen and are wanted. A record may have several:
    /// the place after each counts them.</summary>
    private IEnumerable<BookEvent> Select(IReadOnlyList<RecordedEvent> events, PartitionId partition, EventSelection selection,
        BookPosition before)
    {
        var (begun, seen) = (before.Places[partition.Value], 0);
        for (var i = 0; i < events.Count; i++)
        {
            var (recorded, offset) = (events[i], events[i].Position.Offset);
            seen++;
            var isLast = i + 1 == events.Count || events[i + 1].Position.Offset != offset;
            var after = isLast ? new ReadPlace(offset.Plus(1)) : new ReadPlace(offset, seen);
            if ((offset > begun.Next || seen > begun.Seen) && selection.Has(recorded))
                yield return new BookEvent(selection.Present(recorded), before, after, Decode);
            if (isLast)
                seen = 0;
        }
    }

    /// <inheritdoc cref="Model.IValueTransform.Redact"/>
    public string Redact(RecordedEvent recorded, string text) => models.Now.Codec.Transform.Redact(recorded, text);

    private object Decode(RecordedEvent recorded) => models.Now.Codec.Read(recorded);
}

/// <summary>What was read of a partition.</summary>
/// <param name="Events">Those that are wanted.</param>
/// <param name="After">The place after the last record, wanted or not.</param>
internal readonly record struct EventBatch(IEnumerable<BookEvent> Events, ReadPlace After);

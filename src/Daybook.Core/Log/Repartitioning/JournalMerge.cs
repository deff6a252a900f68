namespace Daybook.Core.Log;

/// <summary>Follows the journals of a book and places their records in those of another,
/// in the order of the times of the commands.</summary>
/// <param name="from">The journals of the book.</param>
/// <param name="to">Those of the other.</param>
/// <param name="maps">The partitions of both.</param>
/// <param name="epoch">The epoch that the other begins with.</param>
/// <param name="notes">Keeps the copies of a record from multiplying.</param>
internal sealed class JournalMerge(SourceJournal[] from, TargetJournal[] to, MapChange maps, Epoch epoch, CopyNotes notes)
    : IAsyncDisposable
{
    private const int RecordsToMark = 100;
    private const int StreamsAtOnce = 1024;
    private const int RecordsToReport = 10_000;

    /// <summary>The coordinator has room for about half of them.</summary>
    private const int MostOffsets = 1 << 14;

    private readonly RecordPlacement _placement = new(to, maps, epoch, notes);
    private List<long[]> _marks = [];
    private long _records;
    private long _marked;
    private long _reported;

    /// <summary>Where the positions of the book lie in the other.</summary>
    public IReadOnlyList<long[]> Marks => _marks;

    /// <summary>Where the starts of its reactions lie in the other.</summary>
    public ReactionStarts Starts { get; } = new(maps, to);

    /// <summary>Adds a reaction's start to <see cref="Starts"/>, unless the copy has passed it.</summary>
    public void Expect(PartitionId partition, JournalOffset start)
    {
        if (partition.Value < from.Length && start >= from[partition.Value].Next)
            Starts.Add(partition, start);
    }

    /// <summary>Places the timers that truncation carried. They come before all records.</summary>
    public async ValueTask PlaceTimersAsync(CancellationToken cancellationToken)
    {
        foreach (var source in from)
        {
            var search = new TimerSearch(source, cancellationToken);
            await source.ReadTimersAsync(async (entry, manifest) =>
            {
                await search.PrepareAsync(entry, manifest).ConfigureAwait(false);
                await _placement.ResolveAsync(source.Partition, entry, search, cancellationToken).ConfigureAwait(false);
                _placement.PlaceTimers(source.Partition, entry, manifest, search);
                foreach (var journal in to)
                    await journal.WriteAsync(cancellationToken).ConfigureAwait(false);
            }, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Places the remembered commands whose records were truncated. They come before all records.</summary>
    public async ValueTask PlaceKeptAsync(CancellationToken cancellationToken)
    {
        foreach (var source in from)
        {
            await source.ReadKeptAsync(
                async kept =>
                {
                    await _placement.ResolveAsync(source, kept, cancellationToken).ConfigureAwait(false);
                    foreach (var each in kept)
                        _placement.Place(source, each.Span);
                    foreach (var journal in to)
                        await journal.WriteAsync(cancellationToken).ConfigureAwait(false);
                },
                cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Places all records before some offsets.</summary>
    /// <param name="ends">The offset after the last record of each journal.</param>
    /// <param name="placed">Receives the total number of placed records from time to time.</param>
    /// <param name="cancellationToken">Stops between two entries.</param>
    /// <returns>How many there were.</returns>
    public async ValueTask<long> CatchUpAsync(JournalOffset[] ends, Action<long> placed, CancellationToken cancellationToken)
    {
        var (before, next) = (_records, new PriorityQueue<(SourceJournal, EntrySlice), (DateTimeOffset Time, int Starts)>());
        var (starts, isCounted) = (Array.ConvertAll(from, source => source.Next), false);
        Mark();
        foreach (var source in from)
            await MoveAsync(source, source.Next).ConfigureAwait(false);
        while (next.TryDequeue(out var first, out _))
        {
            var (source, slice) = first;
            isCounted = isCounted || await TryCountAsync(source, starts, ends, cancellationToken).ConfigureAwait(false);
            if (slice.HasEvents)
                Starts.Reach(source.Partition, slice.First);
            await _placement.ResolveAsync(source, cancellationToken).ConfigureAwait(false);
            _placement.Place(source, slice);
            _records += slice.Next.Value - slice.First.Value;
            foreach (var journal in to)
                await journal.WriteAsync(cancellationToken).ConfigureAwait(false);
            if (_records - _marked >= RecordsToMark)
                Mark();
            if (_records - _reported >= RecordsToReport)
                Report(placed);
            await MoveAsync(source, slice.Next).ConfigureAwait(false);
        }
        Mark();
        Report(placed);
        return _records - before;

        // Of records with the same time, those before the start of a reaction come first.
        async ValueTask MoveAsync(SourceJournal source, JournalOffset placed)
        {
            if (placed == source.Next)
            {
                if (!await source.MoveAsync(ends[source.Partition.Value], cancellationToken).ConfigureAwait(false))
                    return;
                placed = source.Entry.Frame.First;
            }
            var slice = EntrySlice.Of(source, placed, Starts.NextAfter(source.Partition, placed, source.Next));
            next.Enqueue((source, slice), (slice.Time, Starts.CountUpTo(source.Partition, placed)));
        }
    }

    /// <summary>Gives streams whose first events were truncated the versions that they had.</summary>
    /// <param name="journal">Their journal.</param>
    /// <param name="point">A recovery point that shows only records which are placed.</param>
    /// <param name="catchUp">Places the records that have come since, which newer runs may show.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    public async ValueTask CompleteAsync(
        SourceJournal journal, RecoveryPoint point, Func<Task> catchUp, CancellationToken cancellationToken)
    {
        var state = await journal.ReadStateAsync(point, cancellationToken).ConfigureAwait(false);
        _placement.Decide(state.Decided.Keys);
        await foreach (var streams in journal.ListAsync(state, "", cancellationToken).Chunk(StreamsAtOnce).ConfigureAwait(false))
        {
            if (journal.HasLaterHeads)
                await catchUp().ConfigureAwait(false);
            await _placement.CompleteAsync(journal, streams, cancellationToken).ConfigureAwait(false);
            foreach (var target in to)
                await target.WriteAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    /// <inheritdoc cref="RecordPlacement.EndAsync"/>
    public async ValueTask EndAsync(CancellationToken cancellationToken)
    {
        foreach (var journal in from)
            Starts.Reach(journal.Partition, journal.Next);
        await _placement.EndAsync(cancellationToken).ConfigureAwait(false);
        await notes.DeleteAsync(cancellationToken).ConfigureAwait(false);
        Mark();
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var journal in from)
            await journal.DisposeAsync().ConfigureAwait(false);
        foreach (var journal in to)
            await journal.DisposeAsync().ConfigureAwait(false);
    }

    /// <summary>Reads all journals ahead if the entry of one has a record whose copies must be counted. Most books have none.</summary>
    private async ValueTask<bool> TryCountAsync(
        SourceJournal reached, JournalOffset[] starts, JournalOffset[] ends, CancellationToken cancellationToken)
    {
        if (OwnStreams.SharedIn(reached).Count == 0)
            return false;
        foreach (var (i, source) in from.Index())
        {
            var ahead = source.ReadFrom(source.Entry.Frame.First > starts[i] ? source.Entry.Frame.First : starts[i]);
            await using var closing = ahead.ConfigureAwait(false);
            await _placement.CountAsync(ahead, ends[i], cancellationToken).ConfigureAwait(false);
        }
        return true;
    }

    private void Report(Action<long> placed)
    {
        _reported = _records;
        placed(_records);
    }

    private void Mark()
    {
        _marked = _records;
        if (_marks.Count * (from.Length + to.Length) > MostOffsets)
            _marks = [.. FormerPositions.Thin(_marks)];
        _marks.Add([.. from.Select(journal => journal.Next.Value), .. to.Select(journal => journal.Next.Value)]);
    }
}

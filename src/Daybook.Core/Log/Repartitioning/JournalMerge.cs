namespace Daybook.Core.Log;

/// <summary>Follows the journals of a book and places their records in those of another, in the order by command.</summary>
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

    private readonly JournalOffset[] _counted = new JournalOffset[from.Length];
    private List<long[]> _marks = [];
    private long _records;
    private long _marked;
    private long _reported;

    /// <summary>Where the positions of the book lie in the other.</summary>
    public IReadOnlyList<long[]> Marks => _marks;

    /// <summary>For each partition of the book, the offset after the last placed record at which consumers may get events.</summary>
    public JournalOffset[] EventsEnds { get; } = new JournalOffset[from.Length];

    /// <summary>Where the starts of its reactions lie in the other.</summary>
    public ReactionStarts Starts { get; } = new(maps, to);

    /// <inheritdoc cref="CopyNumbers.HasMissedCommand"/>
    public bool HasMissedCommand => Placement.Numbers.HasMissedCommand;

    private HeldBranches Held => field ??= new(Starts);

    private SourceOrder Order => field ??= new(from, Starts);

    private RecordPlacement Placement => field ??= new(to, maps, epoch, notes, Held);

    /// <summary>Adds a reaction's start to <see cref="Starts"/>, unless the copy has passed it.</summary>
    public void Expect(PartitionId partition, JournalOffset start)
    {
        if (partition.Value < from.Length && start >= from[partition.Value].Cursor)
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
                await Placement.ResolveAsync(entry, search, cancellationToken).ConfigureAwait(false);
                Placement.PlaceTimers(source.Partition, entry, manifest, search);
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
                    await Placement.ResolveAsync(source, kept, cancellationToken).ConfigureAwait(false);
                    foreach (var each in kept)
                        Placement.Place(source, each.Span);
                    foreach (var journal in to)
                        await journal.WriteAsync(cancellationToken).ConfigureAwait(false);
                },
                cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Places all records before some offsets.</summary>
    /// <param name="ends">The offset after the last record of each journal.</param>
    /// <param name="through">Records with greater numbers are left for the next call.</param>
    /// <param name="placed">Receives the total number of placed records from time to time.</param>
    /// <param name="cancellationToken">Stops between two entries.</param>
    /// <returns>How many there were.</returns>
    public async ValueTask<long> CatchUpAsync(
        JournalOffset[] ends, SequenceNumber through, Action<long> placed, CancellationToken cancellationToken)
    {
        var before = _records;
        Mark();
        await foreach (var source in Order.ReadAsync(ends, through, cancellationToken).ConfigureAwait(false))
        {
            if (source.Rest.Offset == 0 && OwnStreams.SharedIn(source, source.Rest).Count > 0)
                await CountAsync(ends, cancellationToken).ConfigureAwait(false);
            if (ConsumerCheck.ShowsEvents(source.Rest[0].Read()))
            {
                Starts.Reach(source.Partition, source.Cursor);
                EventsEnds[source.Partition.Value] = source.Cursor.Plus(1);
            }
            await Placement.PlaceAsync(source, cancellationToken).ConfigureAwait(false);
            source.Pass();
            foreach (var journal in source.Rest.Count == 0 ? to : [])
                await journal.WriteAsync(cancellationToken).ConfigureAwait(false);
            if (++_records - _marked >= RecordsToMark)
                Mark();
            if (_records - _reported >= RecordsToReport)
                Report(placed);
        }
        Mark();
        Report(placed);
        return _records - before;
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
        Placement.Decide(state.Decided.Keys);
        await foreach (var streams in journal.ListAsync(state, "", cancellationToken).Chunk(StreamsAtOnce).ConfigureAwait(false))
        {
            if (journal.HasLaterHeads)
                await catchUp().ConfigureAwait(false);
            await Placement.CompleteAsync(journal, streams, cancellationToken).ConfigureAwait(false);
            foreach (var target in to)
                await target.WriteAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    /// <inheritdoc cref="RecordPlacement.EndAsync"/>
    public async ValueTask EndAsync(CancellationToken cancellationToken)
    {
        foreach (var journal in from)
            Starts.Reach(journal.Partition, journal.Next);
        await Placement.EndAsync(cancellationToken).ConfigureAwait(false);
        Mark();
        Held.ResolveAll();
        await notes.DeleteAsync(cancellationToken).ConfigureAwait(false);
    }

    public async ValueTask DisposeAsync()
    {
        await Order.DisposeAsync().ConfigureAwait(false);
        foreach (var journal in from)
            await journal.DisposeAsync().ConfigureAwait(false);
        foreach (var journal in to)
            await journal.DisposeAsync().ConfigureAwait(false);
    }

    /// <summary>Reads all journals ahead, and counts the copies of records in own streams. Most books have none.</summary>
    private async ValueTask CountAsync(JournalOffset[] ends, CancellationToken cancellationToken)
    {
        foreach (var (i, source) in from.Index().Where(each => _counted[each.Index] < ends[each.Index]))
        {
            var first = source.Rest.Count > 0 ? source.Entry.Frame.First : source.Next;
            var ahead = source.ReadFrom(first > _counted[i] ? first : _counted[i]);
            _counted[i] = ends[i];
            await using var closing = ahead.ConfigureAwait(false);
            await Placement.CountAsync(ahead, ends[i], cancellationToken).ConfigureAwait(false);
        }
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
        _marks.Add([.. from.Select(journal => journal.Cursor.Value), .. to.Select(journal => journal.Next.Value)]);
        Held.Add(_marks[^1]);
    }
}

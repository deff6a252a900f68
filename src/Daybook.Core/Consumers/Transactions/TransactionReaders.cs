using Daybook.Core.Log;
using Daybook.Core.Rpc;
using Daybook.Scheduling;

namespace Daybook.Core.Consumers;

/// <summary>Opens readers by transaction, in any process of a book.</summary>
/// <param name="Feeds">Knows the book.</param>
/// <param name="Source">Makes a reader's access to the journals.</param>
/// <param name="Retries">Asks again after failures that pass.</param>
/// <param name="Scheduler">Runs the reads.</param>
/// <param name="Time">Dates the waits.</param>
internal sealed record TransactionReaders(
    IFeedSource Feeds, Func<IStepSource> Source, Retries Retries, Scheduler Scheduler, TimeProvider Time)
{
    /// <summary>Returns the filter for the events that the reader selects; null for a reader of all events.</summary>
    public Func<RangeFilter?>? Ranges { get; init; }

    public required RemovalCheck Removals { get; init; }

    public MergeRules Rules { get; init; } = MergeRules.ByCommand;

    /// <summary>Checks a position, and opens a reader there.</summary>
    /// <param name="from">The position; null for the first record that is kept.</param>
    /// <param name="isEndless">Whether to go on after what is committed now.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.OtherBook"/>, <see cref="ErrorCode.Truncated"/> or
    /// <see cref="ErrorCode.InvalidArgument"/> for the position; a transient error if a partition has no owner.</exception>
    public async ValueTask<TransactionReader> OpenAsync(TransactionPosition? from, bool isEndless, CancellationToken cancellationToken)
    {
        var book = await Feeds.BookAsync(cancellationToken).ConfigureAwait(false);
        IStepSource source = new OutlastingSteps(Source(), Feeds.Closing);
        var extents = await MeasureAsync(source, cancellationToken).ConfigureAwait(false);
        if (from is not null)
            Check(from, book, extents);
        var start = from ?? TransactionPosition.At(book, extents.Select(extent => extent.Start));
        var isTruncated = Array.Exists(extents, extent => extent.Start.Value > 0);
        if (isTruncated) // the ends must be later than every start, to lie after all records whose other branches are gone
        {
            var later = await MeasureAsync(source, cancellationToken).ConfigureAwait(false);
            extents = [.. extents.Select((extent, i) => extent with { End = later[i].End })];
        }
        if (Rules.Selects is { } selects && Ranges?.Invoke() is { } filter && new SparseSteps(source, extents, filter) is var sparse
            && await sparse.SurveyAsync(start, selects, cancellationToken).ConfigureAwait(false))
            (source, start) = (sparse, TransactionPosition.At(book, extents.Select((_, i) => start.NextOf(new PartitionId(i)))));
        var fetcher = new StepFetcher(source, extents.Length, Retries, Feeds.Closing, Scheduler, Time) { Ranges = Ranges };
        var merge = new TransactionMerge(start, extents, isEndless, Rules) { LimitOf = source.LimitOf };
        return new TransactionReader(merge, fetcher, Feeds.Closing, Time, Feeds.Memory.Holder("transaction-readers"))
        {
            BeganAfterTruncation = from is null && isTruncated,
        };
    }

    private static void Check(TransactionPosition position, Guid book, JournalExtent[] extents)
    {
        if (position.Book != book && position.Book == extents[0].FormerBook)
            throw new DaybookException(ErrorCode.OtherBook,
                $"The position was stored before the book was re-partitioned from {position.Partitions} to {extents.Length} partitions, " +
                "which moved its records. Read again without a position.");
        if (position.Book != book || position.Partitions != extents.Length)
            throw new DaybookException(ErrorCode.OtherBook,
                $"The position belongs to book {position.Book} with {position.Partitions} partitions; this is book {book} with " +
                $"{extents.Length}. A restored book counts as a different book. Use a position of this book, or none.");
        foreach (var (partition, extent) in extents.Select((extent, i) => (new PartitionId(i), extent)))
        {
            if (position.LowestOf(partition) < extent.Start)
                throw new DaybookException(ErrorCode.Truncated,
                    $"The position needs partition {partition} from offset {position.LowestOf(partition)}, but it was truncated before " +
                    $"offset {extent.Start}. To start at the oldest remaining event, read without a position.");
            if (position.NextOf(partition) > extent.End && extent.MayEndLater)
                throw new DaybookException(ErrorCode.NotOwner,
                    $"The position continues at offset {position.NextOf(partition)} of partition {partition}, whose ledgers end at " +
                    $"{extent.End} for a process that does not own it. Try again, or read in the owner's process.");
            if (position.NextOf(partition) > extent.End)
                throw new DaybookException(ErrorCode.InvalidArgument,
                    $"The position lies beyond the head: it continues at offset {position.NextOf(partition)} of partition {partition}, " +
                    $"which ends at {extent.End}. If an older copy of the book was restored, start from an earlier position.");
        }
    }

    private ValueTask<JournalExtent[]> MeasureAsync(IStepSource source, CancellationToken token) => Feeds.Closing.EndsAsync(
        async (count, end) => await Task.WhenAll(Enumerable.Range(0, count).Select(i =>
            Retries.RunAsync(_ => source.MeasureAsync(new PartitionId(i), end), isEndless: false, end).AsTask())).ConfigureAwait(false),
        Feeds.Partitions, token);
}

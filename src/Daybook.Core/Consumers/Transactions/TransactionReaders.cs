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
    public required RemovalCheck Removals { get; init; }

    public required ReadBarrier Barrier { get; init; }

    /// <summary>Lets endless readers share their reads; null if each reads alone.</summary>
    public SharedSteps? Shared { get; init; }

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
        var source = Source();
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
        var sparse = await TrySurveyAsync(source, extents, start, cancellationToken).ConfigureAwait(false);
        if (sparse is not null)
            start = TransactionPosition.At(book, extents.Select((_, i) => start.NextOf(new PartitionId(i))));
        var shared = isEndless && Rules.Limit is null ? Shared?.Join(source, extents) : null;
        source = shared ?? source;
        source = sparse?.Over(source) ?? source;
        var fetcher = new StepFetcher(source, this) { Shared = shared };
        return new TransactionReader(new TransactionMerge(start, extents, isEndless, Rules), fetcher, this)
        {
            BeganAfterTruncation = from is null && isTruncated,
        };
    }

    /// <summary>Asks a partition until it responds, or the time for a request is over.</summary>
    public ValueTask<T> RetryAsync<T>(PartitionId partition, Func<ValueTask<T>> ask, CancellationToken cancellationToken) =>
        Retries.RunAsync(_ => AskAsync(partition, ask), isEndless: false, cancellationToken);

    /// <summary>Asks once. <see cref="ErrorCode.Closed"/> from another process is transient: its partitions get other owners.</summary>
    public async ValueTask<T> AskAsync<T>(PartitionId partition, Func<ValueTask<T>> ask)
    {
        try
        {
            return await ask().ConfigureAwait(false);
        }
        catch (DaybookException e) when (e.Code == ErrorCode.Closed && !Feeds.Closing.HasBegun)
        {
            throw new DaybookException(ErrorCode.Unavailable, $"The owner of partition {partition} is closing its book; try again.", e);
        }
    }

    private static void Check(TransactionPosition position, Guid book, JournalExtent[] extents)
    {
        if (position.Book != book && position.Book == extents[0].FormerBook)
            throw new DaybookException(ErrorCode.OtherBook,
                $"The position was stored before the book was re-partitioned from {position.Partitions} to {extents.Length} partitions, " +
                "which moved its records. Read again without a position.");
        PositionCheck.Book(position.Book, position.Partitions, book, extents.Length);
        foreach (var (partition, extent) in extents.Select((extent, i) => (new PartitionId(i), extent)))
        {
            PositionCheck.Start(partition, position.LowestOf(partition), extent.Start);
            if (position.NextOf(partition) > extent.End && extent.MayEndLater)
                throw new DaybookException(ErrorCode.NotOwner,
                    $"The position continues at offset {position.NextOf(partition)} of partition {partition}, whose ledgers end at " +
                    $"{extent.End} for a process that does not own it. Try again, or read in the owner's process.");
            PositionCheck.End(partition, new ReadPlace(position.NextOf(partition)), extent.End);
        }
    }

    /// <returns>Null if the merge must not skip transactions.</returns>
    private async ValueTask<SparseSteps?> TrySurveyAsync(
        IStepSource source, JournalExtent[] extents, TransactionPosition start, CancellationToken cancellationToken)
    {
        if (Rules.Selects is null || Rules.Ranges?.Invoke() is not { } filter)
            return null;
        var sparse = new SparseSteps(source, extents, filter);
        return await sparse.SurveyAsync(start, this, cancellationToken).ConfigureAwait(false) ? sparse : null;
    }

    /// <summary>What all journals hold now.</summary>
    public ValueTask<JournalExtent[]> MeasureAsync(IStepSource source, CancellationToken token) => Feeds.Closing.EndsAsync(
        async (count, end) => await Task.WhenAll(Enumerable.Range(0, count).Select(i =>
            RetryAsync(new(i), () => source.MeasureAsync(new(i), end), end).AsTask())).ConfigureAwait(false),
        Feeds.Partitions, token);
}

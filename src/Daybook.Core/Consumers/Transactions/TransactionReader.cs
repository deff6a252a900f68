namespace Daybook.Core.Consumers;

/// <summary>Reads a book by transaction: the driver of a <see cref="TransactionMerge"/>. One caller at a time.</summary>
internal sealed class TransactionReader(TransactionMerge merge, StepFetcher fetcher, TransactionReaders readers) : IAsyncDisposable
{
    private readonly StallWatch _watch = new(fetcher, merge.Lanes.Count, readers.Time);

    /// <summary>The position after the last run that was returned; at first, where the reader starts.</summary>
    public TransactionPosition Position => merge.Output.Taken;

    /// <summary>Whether it started without a position, in a book of which a journal was truncated.</summary>
    public bool BeganAfterTruncation { get; init; }

    /// <summary>What it has been waiting for longest; null if nothing is blocked, in doubt or failing. Safe for any thread.</summary>
    public TransactionWait? Stall => _watch.Stall;

    /// <inheritdoc cref="StepFetcher.HasInput"/>
    public bool HasInput => fetcher.HasInput;

    /// <summary>Waits until the position moves. A cancelled call loses nothing.</summary>
    /// <param name="maxUnits">The most transactions to return. A run may have none.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <returns>Null if the reader is not endless, and has returned all that was committed before it was opened.</returns>
    /// <exception cref="DaybookException"><see cref="ErrorCode.Truncated"/>: a truncation has overtaken the reader.</exception>
    public async ValueTask<MergedRun?> ReadAsync(int maxUnits, CancellationToken cancellationToken)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(maxUnits, 1);
        cancellationToken.ThrowIfCancellationRequested();
        using var ending = readers.Feeds.Closing.Link(cancellationToken);
        try
        {
            return await NextAsync(maxUnits, ending.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException e) when (ending.IsCancellationRequested)
        {
            throw BookClosing.Meaning(e, cancellationToken);
        }
    }

    public ValueTask DisposeAsync() => fetcher.DisposeAsync();

    private async ValueTask<MergedRun?> NextAsync(int maxUnits, CancellationToken cancellationToken)
    {
        while (!merge.HasEnded)
        {
            if (merge.NeedsCensus) // first, because other lanes may always have something to deliver
                merge.Add(await fetcher.CountAsync(merge, cancellationToken).ConfigureAwait(false));
            await fetcher.DeliverAsync(merge).ConfigureAwait(false);
            merge.Advance(maxUnits);
            fetcher.Request(merge);
            _watch.Note(merge);
            if (merge.Output.Take() is { } run)
                return run;
            if (!merge.NeedsCensus && !merge.HasEnded)
                await fetcher.WaitAsync(cancellationToken).ConfigureAwait(false);
        }
        return null;
    }
}

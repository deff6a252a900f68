namespace Daybook.Core.Operations;

/// <summary>Finds the stored states that break a <see cref="UniqueAttribute"/> of the program.</summary>
internal static class UniqueFailures
{
    /// <returns>The last event of each such aggregate. Aggregates that cannot be read are left to the fold, which reports them.</returns>
    public static async Task<List<ReleaseFailure>> FindAsync(Book book, CancellationToken cancellationToken)
    {
        var failures = new List<ReleaseFailure>();
        var backfill = await book.BackfillUniqueValuesAsync(cancellationToken).ConfigureAwait(false);
        foreach (var conflict in backfill.Conflicts.Where(conflict => conflict.Kind != UniqueConflictKind.Unreadable))
        {
            var last = await LastEventAsync(book, conflict.Aggregate, cancellationToken).ConfigureAwait(false);
            failures.Add(new ReleaseFailure(last?.Type ?? "", conflict.Aggregate, last?.Version ?? default, conflict.Message));
        }
        return failures;
    }

    private static async Task<RecordedEvent?> LastEventAsync(Book book, StreamId stream, CancellationToken cancellationToken)
    {
        try
        {
            return await book.Streams.ReadAsync(stream, null, ReadDirection.Backwards, cancellationToken)
                .FirstOrDefaultAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (DaybookException e) when (e.Code == ErrorCode.Truncated)
        {
            return null;
        }
    }
}

namespace Daybook.Core.Log;

/// <summary>Reads of streams whose first events may be gone.</summary>
internal static class TruncatedReads
{
    /// <summary>Ends a backward read at the first event that was truncated.</summary>
    public static async IAsyncEnumerable<RecordedEvent> UntilTruncated(this IAsyncEnumerable<RecordedEvent> events)
    {
        await using var reading = events.ConfigureAwait(false).GetAsyncEnumerator();
        while (true)
        {
            try
            {
                if (!await reading.MoveNextAsync())
                    break;
            }
            catch (DaybookException e) when (e.Code == ErrorCode.Truncated)
            {
                break;
            }
            yield return reading.Current;
        }
    }
}

namespace Daybook.Servers;

/// <summary>Waits for the background work of a book in this process. On a timeout, the error lists the jobs that have work.</summary>
internal static class Idleness
{
    /// <summary>Waits until no job has work.</summary>
    public static Task IdleAsync(this Book book) => WithinLimitAsync(book, book.Jobs.IdleAsync);

    /// <summary>Waits until every job is idle, blocked or backing off.</summary>
    public static Task JobsSettledAsync(this Book book) => WithinLimitAsync(book, book.Jobs.SettledAsync);

    private static async Task WithinLimitAsync(Book book, Func<CancellationToken, ValueTask> wait)
    {
        using var limit = new CancellationTokenSource(Wait.Limit);
        try
        {
            await wait(limit.Token);
        }
        catch (OperationCanceledException)
        {
            var busy = book.Jobs.Status().Where(job => job.State != Jobs.JobState.Idle);
            throw new TimeoutException($"These jobs still have work:\n{string.Join('\n', busy)}");
        }
    }
}

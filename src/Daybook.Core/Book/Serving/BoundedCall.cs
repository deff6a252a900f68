using Daybook.Scheduling;

namespace Daybook;

/// <summary>Calls something that may hang. The caller continues after <see cref="ServingTimes.Response"/>, even if the call ignores its
/// token or blocks when it is cancelled.</summary>
[Unsupervised("The caller gets the error or a timeout.")]
internal sealed class BoundedCall(Scheduler scheduler, TimeProvider time)
{
    /// <summary>The timestamp at which the last call ended that took longer than <see cref="ServingTimes.Quick"/>.</summary>
    public long? SlowAt { get; private set; }

    /// <returns>Null if the call succeeded in time; otherwise its error, or a <see cref="TimeoutException"/>.</returns>
    public async Task<Exception?> TryAsync(Func<CancellationToken, Task> call, CancellationToken stopping)
    {
        stopping.ThrowIfCancellationRequested();
        var abandoned = new CancellationTokenSource(); // not disposed, because the call may outlive this method
        var (began, running) = (time.GetTimestamp(), CatchAsync(call, abandoned.Token));
        var hasEnded = await EndsWithinAsync(running, ServingTimes.Response, stopping).ConfigureAwait(false);
        if (time.GetElapsedTime(began) > ServingTimes.Quick)
            SlowAt = time.GetTimestamp();
        if (hasEnded)
            return await running.ConfigureAwait(false);
        _ = CatchAsync(_ => scheduler.CancelAsync(abandoned), CancellationToken.None);
        stopping.ThrowIfCancellationRequested();
        return new TimeoutException($"There was no response within {ServingTimes.Response.TotalSeconds:F0} s.");
    }

    /// <summary>Waits for a task for a limited time. Never throws.</summary>
    public async Task<bool> EndsWithinAsync(Task task, TimeSpan limit, CancellationToken stopping)
    {
        if (task.IsCompleted)
            return true;
        using var over = CancellationTokenSource.CreateLinkedTokenSource(stopping);
        await Task.WhenAny(task, scheduler.DelayAsync(limit, time, over.Token)).ConfigureAwait(false);
        await scheduler.CancelAsync(over).ConfigureAwait(false);
        return task.IsCompleted;
    }

    private static async Task<Exception?> CatchAsync(Func<CancellationToken, Task> call, CancellationToken cancellationToken)
    {
        try
        {
            await call(cancellationToken).ConfigureAwait(false);
            return null;
        }
        catch (Exception e) // a store may throw anything
        {
            return e;
        }
    }
}

using System.Collections.Concurrent;
using Daybook.Outboxes;
using Daybook.Scheduling;

namespace Daybook.Core.Features;

/// <summary>Lets callers wait until the relay has deleted or parked their rows. Its passes answer most of them without a query.
/// </summary>
internal sealed class RowWaiters(IOutboxTable table, RowRetries parked, Scheduler scheduler, TimeProvider clock)
{
    private static readonly TimeSpan s_longestWait = TimeSpan.FromMilliseconds(500);

    private readonly ConcurrentDictionary<string, Promise<bool>> _waiting = new();

    /// <returns>False if the row is still there after a short wait.</returns>
    public async ValueTask<bool> HasLeftAsync(string key, Action wake, CancellationToken cancellationToken)
    {
        var deleted = _waiting[key] = new(scheduler); // not shared: a pass that has already begun may miss the row
        try
        {
            if (parked.Contains(key))
                return true;
            wake();
            await ((Task)deleted.Task).WaitAsync(s_longestWait, clock, cancellationToken)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            return deleted.Task.IsCompleted || !await table.ContainsAsync(key, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception e) when (e is not (OperationCanceledException or DaybookException))
        {
            throw new DaybookException(TransientErrors.Is(e) ? ErrorCode.Unavailable : ErrorCode.StoreFailed,
                $"The relay cannot read the outbox table: {ExceptionText.Of(e)}", e);
        }
        finally
        {
            _waiting.TryRemove(new(key, deleted));
        }
    }

    /// <summary>The current waiters. A complete pass that begins now may release those whose rows it does not find.</summary>
    public Dictionary<string, Promise<bool>> List() => new(_waiting.ToArray());

    public void NoteDecided(string key) => _waiting.GetValueOrDefault(key)?.TrySetResult(true);
}

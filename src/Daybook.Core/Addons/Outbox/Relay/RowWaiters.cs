using System.Collections.Concurrent;
using Daybook.Scheduling;

namespace Daybook.Outboxes;

/// <summary>Lets callers wait until the relay has deleted their rows.</summary>
internal sealed class RowWaiters(IOutboxTable table, Scheduler scheduler, TimeProvider clock)
{
    private static readonly TimeSpan s_longestWait = TimeSpan.FromSeconds(1);

    private readonly ConcurrentDictionary<string, Promise<bool>> _waiting = new();

    /// <returns>False if the row is still there after a short wait.</returns>
    public async ValueTask<bool> HasLeftAsync(string key, CancellationToken cancellationToken)
    {
        var deleted = _waiting.GetOrAdd(key, _ => new(scheduler));
        try
        {
            return !await table.ContainsAsync(key, cancellationToken).ConfigureAwait(false)
                || await deleted.Task.WaitAsync(s_longestWait, clock, cancellationToken).ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            return false;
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

    public void NoteDeleted(string[] keys)
    {
        foreach (var key in keys)
            _waiting.GetValueOrDefault(key)?.TrySetResult(true);
    }
}

using Daybook.Core.Partition;
using Daybook.Projections;
using Microsoft.Extensions.Logging;

namespace Daybook.Core.Features;

/// <summary>Starts the commands of due timers in the order of their times, without waiting for their outcomes.</summary>
/// <param name="sends">Receives the result of each attempt.</param>
/// <param name="context">What the timers of the partition share.</param>
/// <param name="retryAt">Has the queue read again at a time.</param>
internal sealed class TimerSender(TimerSends sends, TimerContext context, Action<DateTimeOffset> retryAt)
{
    private static readonly TimeSpan s_blocked = TimeSpan.FromMilliseconds(100);

    private readonly Lock _lock = new();
    private readonly Queue<TimerSend> _queue = [];
    private readonly Func<bool> _mayTrace = context.Book.MayTrace;
    private object? _starter;
    private long _movedAt;

    public void Send(List<TimerSend> started)
    {
        lock (_lock)
            started.ForEach(_queue.Enqueue);
        KeepGoing();
    }

    /// <summary>Has the queued commands started. If a behavior or preparation blocks the thread that does so, another takes over.</summary>
    public void KeepGoing()
    {
        object starter;
        lock (_lock)
        {
            if (_queue.Count == 0 || (_starter is not null && context.Time.GetElapsedTime(_movedAt) < s_blocked))
                return;
            (_starter, _movedAt) = (starter = new object(), context.Time.GetTimestamp());
        }
        context.Run.Job.Attach(StartAllAsync(starter, context.Run.Ending));
    }

    private async Task StartAllAsync(object starter, CancellationToken stop)
    {
        await context.Scheduler.YieldAsync().ConfigureAwait(false);
        while (!stop.IsCancellationRequested && Volatile.Read(ref _starter) == starter)
        {
            await context.Run.AwaitLeaseAsync(stop).AsTask().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await ConsumerThreads.CallAsync(context.Scheduler, () =>
            {
                while (!stop.IsCancellationRequested && context.Run.HasLease && Next(starter) is { } send)
                    context.Run.Job.Attach(AttemptAsync(send, stop));
                return default;
            }).ConfigureAwait(false);
        }
    }

    private TimerSend? Next(object starter)
    {
        lock (_lock)
        {
            if (_starter != starter)
                return null;
            (_starter, _movedAt) = (_queue.TryDequeue(out var send) ? starter : null, context.Time.GetTimestamp());
            return send;
        }
    }

    private async Task AttemptAsync(TimerSend send, CancellationToken stop)
    {
        try
        {
            using var cause = CommandCause.Enter(send.Timer.At);
            var outcome = await FailedTimers.SendAsync(send.Command!, context.Book, _mayTrace, stop).ConfigureAwait(false);
            if (outcome is not (null or Outcome.Accepted) && context.Logger.IsEnabled(LogLevel.Information))
                context.Logger.TimerRejected(send.Type, send.CommandId, FailedTimers.ReasonOf(outcome));
            sends.Finish(send, hasFailed: false);
        }
        catch (Exception) when (stop.IsCancellationRequested)
        {
            // The next owner sends it again.
        }
        catch (Exception e) when (FailedTimers.IsPermanent(e))
        {
            context.Logger.TimerFailed(send.Type, send.CommandId, send.Timer.At, ExceptionText.Readable(e));
            sends.Finish(send, hasFailed: true);
        }
        catch (Exception e)
        {
            retryAt(sends.Postpone(send, e));
        }
    }
}

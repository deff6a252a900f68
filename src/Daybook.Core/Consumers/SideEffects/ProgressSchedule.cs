using Daybook.Scheduling;

namespace Daybook.Reactions;

/// <summary>
/// Decides when the progress of a process's side effects is written. Every few seconds the sink gets all of it, which it can write
/// together, and the book gets what is urgent. Progress over ignored events reaches the book at a fixed rate, however many side effects
/// and partitions there are. While nothing is waiting, there is no timer. Safe for many threads.
/// </summary>
/// <param name="write">Writes one record. Never throws.</param>
/// <param name="scheduler">Runs the pauses.</param>
/// <param name="time">Measures them.</param>
/// <param name="closing">Ends the schedule.</param>
internal sealed class ProgressSchedule(
    Func<ProgressRecorder, Task> write, Scheduler scheduler, TimeProvider time, CancellationToken closing)
{
    /// <summary>How many records that are not urgent are written in a round.</summary>
    private const int LazyWrites = 2;

    private static readonly TimeSpan s_round = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan s_lazyAfter = TimeSpan.FromSeconds(30);

    private readonly Lock _lock = new();
    private readonly List<(ProgressRecorder Recorder, long Since)> _waiting = [];
    private bool _isRunning;

    /// <summary>Adds a recorder whose record is behind. It is rescheduled after its write.</summary>
    public void Add(ProgressRecorder recorder)
    {
        lock (_lock)
        {
            _waiting.Add((recorder, time.GetTimestamp()));
            if (_isRunning)
                return;
            _isRunning = true;
        }
        _ = RunAsync();
    }

    private async Task RunAsync()
    {
        while (true)
        {
            await scheduler.DelayAsync(s_round, time, closing).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (closing.IsCancellationRequested)
                return;
            var (all, due) = TakeDue();
            using (CallBurst.Begin())
                all.ForEach(recorder => recorder.CatchUpSink());
            await Task.WhenAll(due.Select(write)).ConfigureAwait(false);
            due.ForEach(recorder => recorder.Reschedule());
            lock (_lock)
            {
                if (!(_isRunning = _waiting.Count > 0))
                    return;
            }
        }
    }

    private (List<ProgressRecorder> All, List<ProgressRecorder> Due) TakeDue()
    {
        lock (_lock)
        {
            var all = _waiting.ConvertAll(each => each.Recorder);
            var urgent = all.FindAll(recorder => recorder.IsUrgent);
            var lazy = _waiting.TakeWhile(each => time.GetElapsedTime(each.Since) >= s_lazyAfter).Select(each => each.Recorder);
            List<ProgressRecorder> due = [.. urgent, .. lazy.Except(urgent).Take(LazyWrites)];
            var taken = due.ToHashSet();
            _waiting.RemoveAll(each => taken.Contains(each.Recorder));
            return (all, due);
        }
    }
}

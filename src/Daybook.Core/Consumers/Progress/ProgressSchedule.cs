using Daybook.Jobs;
using Daybook.Scheduling;

namespace Daybook.Reactions;

/// <summary>
/// Decides when the progress of a process's side effects is written. Every few seconds the sink gets all of it, which it can write
/// together, and the book gets what is urgent. Progress over ignored events reaches the book at a fixed rate, however many side effects
/// and partitions there are. While nothing is waiting, there is no timer. Safe for many threads.
/// </summary>
internal sealed class ProgressSchedule(JobSupervisor jobs, Action<Exception> logFailure, CancellationToken closing)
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
            _waiting.Add((recorder, jobs.Time.GetTimestamp()));
            if (_isRunning)
                return;
            _isRunning = true;
        }
        var options = new JobOptions("reaction-progress")
        {
            First = NextRun.After(s_round), Backoff = new(s_round, s_round), LogFailure = logFailure,
        };
        jobs.Start(options, StepAsync, closing);
    }

    private async ValueTask<NextRun> StepAsync(Job job, CancellationToken stop)
    {
        var (all, due) = TakeDue();
        try
        {
            using (CallBurst.Begin())
                all.ForEach(recorder => recorder.CatchUpSink());
            await Task.WhenAll(due.Select(recorder => recorder.FlushAsync(stop))).WaitAsync(stop).ConfigureAwait(false);
        }
        finally
        {
            due.ForEach(recorder => recorder.Reschedule());
        }
        lock (_lock)
            return (_isRunning = _waiting.Count > 0) ? NextRun.After(s_round) : NextRun.Done;
    }

    private (List<ProgressRecorder> All, List<ProgressRecorder> Due) TakeDue()
    {
        lock (_lock)
        {
            var all = _waiting.ConvertAll(each => each.Recorder);
            var urgent = all.FindAll(recorder => recorder.IsUrgent);
            var lazy = _waiting.TakeWhile(each => jobs.Time.GetElapsedTime(each.Since) >= s_lazyAfter).Select(each => each.Recorder);
            List<ProgressRecorder> due = [.. urgent, .. lazy.Except(urgent).Take(LazyWrites)];
            var taken = due.ToHashSet();
            _waiting.RemoveAll(each => taken.Contains(each.Recorder));
            return (all, due);
        }
    }
}

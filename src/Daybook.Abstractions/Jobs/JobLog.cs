using Daybook.Diagnostics;
using Microsoft.Extensions.Logging;

namespace Daybook.Jobs;

/// <summary>Logs that a job fails or is stuck: at the start, once a minute, and at the end. It never throws.</summary>
internal sealed partial class JobLog(JobOptions options, TimeProvider time, ILogger logger)
{
    private readonly ConditionLog _failing = new(time);
    private readonly ConditionLog _stuck = new(time);

    private string Title => field ??= new JobStatus(options.Name, options.Instance, options.Partition?.Value, default).Title();

    public void StepEnded(Exception? failure)
    {
        try
        {
            if (failure is not null && _failing.Observe(out _))
                (options.LogFailure ?? Failed)(failure);
            else if (failure is null && _failing.End(out var episode))
                (options.LogRecovery ?? Recovered)(episode.Duration);
        }
        catch (Exception)
        {
            // The job's own logger is broken. Its status still has the error.
        }
    }

    public void Inspected(JobStatus status)
    {
        if (status.IsStuck && _stuck.Observe(out _))
            LogStuck(Title, status.Problem());
        else if (!status.IsStuck && _stuck.End(out _))
            LogContinues(Title);
    }

    public void Abandoned(TimeSpan limit) => LogAbandoned(Title, limit);

    /// <summary>A transient error is expected, and needs attention only if the job gets stuck.</summary>
    private void Failed(Exception failure)
    {
        var reason = ExceptionText.Describe(failure);
        if (failure is DaybookException { IsTransient: true })
            LogRetrying(Title, reason);
        else
            LogFailed(Title, reason, ExceptionText.Readable(failure));
    }

    private void Recovered(TimeSpan duration) => LogRecovered(Title, duration);

    [LoggerMessage(1800, LogLevel.Warning, "The job {Job} failed and will be retried: {Reason}")]
    private partial void LogFailed(string job, string reason, Exception? failure);

    [LoggerMessage(1801, LogLevel.Debug, "The job {Job} had a transient error and will be retried: {Reason}")]
    private partial void LogRetrying(string job, string reason);

    [LoggerMessage(1802, LogLevel.Debug, "The job {Job} succeeded after failing for {Duration}")]
    private partial void LogRecovered(string job, TimeSpan duration);

    [LoggerMessage(1803, LogLevel.Warning, "The job {Job} {Problem}")]
    private partial void LogStuck(string job, string problem);

    [LoggerMessage(1804, LogLevel.Information, "The job {Job} is no longer stuck")]
    private partial void LogContinues(string job);

    [LoggerMessage(1805, LogLevel.Warning, "The job {Job} did not stop within {Limit} and was abandoned")]
    private partial void LogAbandoned(string job, TimeSpan limit);
}

using Daybook.Core.Log;
using Daybook.Diagnostics;
using Daybook.Jobs;
using Daybook.Scheduling;
using Microsoft.Extensions.Logging;

namespace Daybook.Reactions;

/// <summary>Holds back the reactions, outlets and timers of a separated or restored book until an operator turns them on.</summary>
internal sealed partial class SideEffectSwitch(Opening<StoredBook> storage, JobSupervisor jobs, ILogger logger)
{
    /// <summary>Continues a sentence about side effects.</summary>
    public const string AreOff =
        "are off in this copy of a book. Run 'daybook side-effects on' with --book while the application is stopped, or call " +
        "book.Admin.TurnOnSideEffectsAsync(). Unless the original is gone, first point its reactions, outlets and timers to test services.";

    public const string Reason = $"Side effects {AreOff}";

    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(1);

    private readonly Signal _turnedOn = new(jobs.Scheduler);
    private readonly ConditionLog _reminders = new(jobs.Time, TimeSpan.FromHours(1));
    private volatile bool _isTurnedOn;

    public bool IsOff => !_isTurnedOn && storage.Value is { HadSideEffectsOff: true };

    /// <summary>The error for a request that needs a reaction to run.</summary>
    public static DaybookException Refusal() => new(ErrorCode.InvalidArgument, Reason);

    public ValueTask WaitUntilOnAsync(CancellationToken cancellationToken) =>
        IsOff ? _turnedOn.WaitForAsync(() => !IsOff, cancellationToken) : default;

    /// <summary>Call it once the book's record is gone.</summary>
    public void NoteTurnedOn()
    {
        _isTurnedOn = true;
        _turnedOn.Raise();
    }

    /// <summary>Polls the book until the side effects are on.</summary>
    /// <param name="warns">False for an application that has none.</param>
    /// <param name="closing">Ends the job.</param>
    public void Watch(bool warns, CancellationToken closing) => jobs.Start(
        new("side-effect-switch") { Backoff = new(s_interval, s_interval) }, (job, stop) => StepAsync(job, warns, stop), closing);

    private async ValueTask<NextRun> StepAsync(Job job, bool warns, CancellationToken stop)
    {
        if (storage.Value is null)
            job.Progress.Idle();
        var book = await storage.OpenedAsync(stop).ConfigureAwait(false);
        job.Progress.Begin();
        if (IsOff && warns && _reminders.Observe(out _))
            LogOff(logger);
        if (IsOff && await book.AreSideEffectsOffAsync(stop).ConfigureAwait(false))
            return NextRun.After(s_interval);
        NoteTurnedOn();
        if (_reminders.End(out _))
            LogOn(logger);
        return NextRun.Done;
    }

    [LoggerMessage(5006, LogLevel.Warning,
        "Reactions, outlets and timers are off in this copy of a book. Run 'daybook side-effects on' to start them")]
    private static partial void LogOff(ILogger logger);

    [LoggerMessage(5007, LogLevel.Information, "Reactions, outlets and timers were turned on")]
    private static partial void LogOn(ILogger logger);
}

using Daybook.Jobs;

namespace Daybook.Projections;

/// <summary>Reports a runner to its job. Only the checkpoint counts as progress, so one call that hangs among many is noticed.</summary>
internal sealed class RunnerReport(BatchSource source, Job job)
{
    private JournalOffset? _checkpoint;
    private (long? Failure, string? Activity)? _reported;
    private long _lastFailure;

    public Job Job => job;

    public void Publish(RunnerAct act, JournalOffset checkpoint, ActiveFailure? worst)
    {
        job.Progress.Fault = worst is { IsOfRunner: true, Recorded: null } && !IsInvalidProjection(worst.Error) ? worst.Error : null;
        var isFailing = worst is not null && (!worst.IsOfRunner || act == RunnerAct.Wait);
        var (before, activity) = (_reported, isFailing ? null : source.ActivityOf(act));
        var hasAdvanced = act != RunnerAct.Start && checkpoint > _checkpoint;
        (_checkpoint, _reported) = (act == RunnerAct.Start ? _checkpoint : checkpoint, (isFailing ? worst!.Number : null, activity));
        if (hasAdvanced)
            job.Progress.Advance(checkpoint.Value, checkpoint.Value + Math.Max(0, source.Unapplied));
        else if (_reported == before)
            return;
        if (isFailing)
            Report(worst!);
        else if (activity is null)
            job.Progress.Idle();
        else if (_reported != before)
            job.Progress.Begin(activity);
    }

    /// <summary>The runner has passed over records that change nothing.</summary>
    public void Passed(JournalOffset next) => Publish(RunnerAct.Read, next, null);

    /// <inheritdoc cref="JobProgress.Heartbeat"/>
    public void Heartbeat() => job.Progress.Heartbeat();

    private static string? KindOf(ActiveFailure failure) => failure.Recorded is null ? null : ExceptionText.ForeignTypeOf(failure.Error);

    /// <summary>A sink rejects a wrong table or script on every node.</summary>
    private bool IsInvalidProjection(Exception error) =>
        error is DaybookException { Code: ErrorCode.InvalidArgument } && source.Setup.Writer is not ISideEffect;

    /// <summary>Each failure is counted once, with the text of the status, which has no personal data.</summary>
    private void Report(ActiveFailure worst)
    {
        var status = source.Status.Published;
        if (worst.State != ProjectionState.Retrying)
            job.Progress.Block(RunnerErrors.Halted(status, null).Message);
        else if (worst.Number > _lastFailure)
            job.Progress.Fail(new DaybookException(status.Code ?? ErrorCode.Unavailable, status.Error!), KindOf(worst));
        else
            job.Progress.Block(status.Error!);
        _lastFailure = Math.Max(_lastFailure, worst.Number);
    }
}

using Daybook.Jobs;

namespace Daybook.Projections;

/// <summary>Reports the steps of a <see cref="ProjectionRunner"/> to its job.</summary>
internal sealed class RunnerReport(BatchSource source, JobProgress progress)
{
    private JournalOffset? _checkpoint;

    /// <summary>Reports a failure with the text of the status, which has no personal data.</summary>
    public static void Fail(JobProgress progress, ProjectionStatus status) =>
        progress.Fail(new DaybookException(status.Code ?? ErrorCode.Unavailable, status.Error!));

    public static void Park(JobProgress progress, ProjectionStatus status) => progress.Block(RunnerErrors.Halted(status, null).Message);

    /// <summary>Reports the result of a step, and what comes next.</summary>
    public void Publish(RunnerAct next, ProjectionStatus status)
    {
        if (status.Checkpoint > _checkpoint)
            Advance(status.Checkpoint);
        _checkpoint = status.Checkpoint;
        if (next == RunnerAct.Pause)
            Fail(progress, status);
        else if (next == RunnerAct.Park)
            Park(progress, status);
        else
            Begin(next);
    }

    /// <summary>The runner has passed over records that change nothing.</summary>
    public void Passed(JournalOffset next)
    {
        Advance(next);
        Begin(RunnerAct.Read);
    }

    public void Begin(RunnerAct act)
    {
        if (act == RunnerAct.Read && source.Unapplied <= 0)
            progress.Idle();
        else
            progress.Begin(ActivityOf(act));
    }

    /// <inheritdoc cref="JobProgress.Heartbeat"/>
    public void Heartbeat() => progress.Heartbeat();

    private static string ActivityOf(RunnerAct act) => act switch
    {
        RunnerAct.Start => "claiming its checkpoint",
        RunnerAct.Read => "reading events",
        RunnerAct.Apply => "applying events",
        RunnerAct.TellCaughtUp => "recording that it has caught up",
        _ => "stopping",
    };

    private void Advance(JournalOffset next) => progress.Advance(next.Value, next.Value + Math.Max(0, source.Unapplied));
}

using Daybook.Core.Partition;
using Daybook.Jobs;
using Daybook.Projections;
using Daybook.Scheduling;

namespace Daybook.Reactions;

/// <summary>What the parts of a side effect share on one partition. Safe for many threads.</summary>
internal sealed class EffectRun
{
    private static readonly TimeSpan s_leaseRetry = TimeSpan.FromMilliseconds(100);

    private readonly Signal _signal;
    private readonly RunnerSetup _setup;

    public EffectRun(SideEffect effect, RunnerSetup setup, RunnerStatus status)
    {
        Effect = effect;
        _setup = setup;
        Status = status;
        _signal = new Signal(Context.Scheduler);
        Progress = new EffectProgress(this);
        Failures.Changed += Wake;
        Failures.Skipped += Progress.Skip;
    }

    public SideEffect Effect { get; }

    public IEventFeed Feed => _setup.Site.Feed;

    public ProjectionRunnerContext Context => _setup.Context;

    public RunnerStatus Status { get; }

    public ActiveFailures Failures => Status.Failures;

    public EffectProgress Progress { get; }

    /// <summary>Supervises its concurrent parts.</summary>
    public Job Job => Status.Report!.Job;

    /// <inheritdoc cref="RunnerSetup.Ending"/>
    public CancellationToken Ending => _setup.Ending;

    /// <inheritdoc cref="RunnerSetup.Stopping"/>
    public CancellationToken Stopping => _setup.Stopping;

    /// <summary>Whether no other process can own the partition now.</summary>
    public bool HasLease => Feed is not PartitionFeed { Lease.IsValid: false };

    /// <summary>Waits for <see cref="HasLease"/>. Nothing fences a side effect, so await it right before each (invariant F4).</summary>
    public ValueTask AwaitLeaseAsync(CancellationToken cancellationToken) => AwaitLeaseAsync(Feed, Context, cancellationToken);

    /// <summary>The same for the partition of a feed.</summary>
    public static async ValueTask AwaitLeaseAsync(IEventFeed feed, ProjectionRunnerContext context, CancellationToken cancellationToken)
    {
        var scheduler = context.Scheduler;
        while (feed is PartitionFeed { Lease: { } lease }
            && !await lease.ConfirmAsync().AsTask().WaitAsync(cancellationToken).ConfigureAwait(false))
            await scheduler.DelayAsync(s_leaseRetry, scheduler.RunningClock(context.Time), cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Waits for a condition that depends on the progress, the failures or the side effect's own state.</summary>
    public ValueTask WaitForAsync(Func<bool> condition, CancellationToken cancellationToken) =>
        _signal.WaitForAsync(condition, cancellationToken);

    /// <summary>Has those who wait check their conditions.</summary>
    public void Wake() => _signal.Raise();

    public void Changed()
    {
        try
        {
            Status.Refresh();
        }
        finally
        {
            _signal.Raise();
        }
    }
}

using Daybook.Diagnostics;
using Daybook.Jobs;
using Daybook.Orleans.Storage;
using Daybook.Orleans.Supervision;
using Daybook.Scheduling;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Daybook.Orleans.Partitions;

/// <summary>Runs the <see cref="SiloPlacer"/> at every change of the members or suspects and once a second, and has it hand all
/// partitions over when the silo stops.</summary>
internal sealed partial class PartitionKeeper(
    SiloPartitions partitions, IClusterMembershipService members, BookSilos book, IHostApplicationLifetime application,
    Scheduler scheduler, [ClusterClock] TimeProvider time, SiloJobs jobs, ILogger<PartitionKeeper> log, GrainBook? grainStreams = null)
    : ILifecycleParticipant<ISiloLifecycle>
{
    /// <summary>A silo that joins is admitted and gets its share in a few rounds, which follow each other quickly.</summary>
    private const int QuickRounds = 10;

    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(1);

    /// <summary>A silo starts even if its store is down.</summary>
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(10);

    private readonly ILogger _log = SafeLogger.Of(log);
    private readonly JobSupervisor _jobs = jobs.NewScope(scheduler, time);
    private readonly ConditionLog _damage = new(time);
    private readonly ConditionLog _mismatch = new(time);
    private MembershipVersion _version;
    private int _quickRounds = QuickRounds;

    public void Participate(ISiloLifecycle lifecycle)
    {
        lifecycle.Subscribe(nameof(BookNode), ServiceLifecycleStage.RuntimeInitialize, AwaitBookAsync, _ => Task.CompletedTask);
        lifecycle.Subscribe(nameof(PartitionKeeper), ServiceLifecycleStage.Active, StartAsync, StopAsync);
        // Before Orleans deactivates the grains.
        lifecycle.Subscribe(nameof(SiloPartitions), ServiceLifecycleStage.BecomeActive, _ => Task.CompletedTask, LeaveAsync);
    }

    /// <summary>A silo whose book is refused does not join the cluster.</summary>
    private async Task AwaitBookAsync(CancellationToken cancellationToken)
    {
        try
        {
            await partitions.Node.TriedAsync(cancellationToken).WaitAsync(s_patience, time, cancellationToken).ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            // The book logs why it waits.
        }
    }

    private Task StartAsync(CancellationToken cancellationToken)
    {
        var options = new JobOptions("placement")
        {
            Backoff = new(s_pause / QuickRounds, s_pause), StuckAfter = TimeSpan.FromMinutes(2), // a round waits for handovers
            LogFailure = e => LogFailed(e.Message), LogRecovery = LogInPlace,
        };
        var job = _jobs.Start(options, StepAsync, jobs.Ended);
        job.Attach(WakeAtChangesAsync(job));
        partitions.Node.SuspectedChanged += job.RunNow;
        return Task.CompletedTask;
    }

    private Task StopAsync(CancellationToken cancellationToken) => SiloJobs.StopAsync(_jobs, cancellationToken);

    private async ValueTask<NextRun> StepAsync(Job job, CancellationToken stopping)
    {
        var version = members.CurrentSnapshot.Version;
        (_quickRounds, _version) = (version > _version ? QuickRounds : Math.Max(0, _quickRounds - 1), version);
        await PutInPlaceAsync(stopping).ConfigureAwait(false);
        return NextRun.After(_quickRounds > 0 ? s_pause / QuickRounds : s_pause);
    }

    private async Task WakeAtChangesAsync(Job job)
    {
        await foreach (var _ in members.MembershipUpdates.WithCancellation(jobs.Ended).ConfigureAwait(false))
            job.RunNow();
    }

    private async Task NextAsync(MembershipVersion known, CancellationToken cancellationToken)
    {
        await foreach (var snapshot in members.MembershipUpdates.WithCancellation(cancellationToken).ConfigureAwait(false))
        {
            if (snapshot.Version > known)
                return;
        }
    }

    /// <summary>A silo that does not know all members yet could take itself for the first, and its book for the cluster's.</summary>
    private async Task PutInPlaceAsync(CancellationToken stopping)
    {
        var placer = partitions.Placer;
        if (placer.Refusal is not null)
            return;
        var (areKnown, silos) = (book.AreKnown(), book.Active());
        if (!areKnown && silos.Count <= 1 && placer.WhyNotAdmitted is not null)
            return;
        await placer.PlaceAsync([.. silos.Order()], stopping).ConfigureAwait(false);
        if (placer.Refusal is { } refusal)
        {
            LogRefused(refusal.Message);
            application.StopApplication();
        }
        if (partitions.Node.MovedDamage is { } damage && _damage.Observe(out _))
            LogDamaged(damage.Message);
        if (placer.Mismatch is { } mismatch && _mismatch.Observe(out _))
            LogMismatch(mismatch);
    }

    /// <summary>Moves all partitions away as soon as the members know that this silo leaves: before, they would move back.</summary>
    private async Task LeaveAsync(CancellationToken cancellationToken)
    {
        using var patience = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var late = scheduler.DelayAsync(s_pause, time, patience.Token);
        while (members.CurrentSnapshot is var known && book.Active().Contains(book.Self) && !late.IsCompleted)
            await Task.WhenAny(NextAsync(known.Version, patience.Token), late).ConfigureAwait(false);
        await scheduler.CancelAsync(patience).ConfigureAwait(false);
        // The last silo's grains write as they are deactivated.
        await partitions.Placer.LeaveAsync([.. book.Active().Except([book.Self]).Order()], keepsIfLast: grainStreams is not null)
            .WaitAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    [LoggerMessage(3002, LogLevel.Information, "Some partitions could not be assigned to their silos yet; retrying: {Reason}")]
    private partial void LogFailed(string reason);

    [LoggerMessage(1722, LogLevel.Critical, "This host is stopping. {Reason}")]
    private partial void LogRefused(string reason);

    [LoggerMessage(1723, LogLevel.Warning, "This silo gets no partitions while it differs from the others. {Reason}")]
    private partial void LogMismatch(string reason);

    [LoggerMessage(3211, LogLevel.Warning, "Partitions may not be on the silos that they were moved to: {Reason}")]
    private partial void LogDamaged(string reason);

    [LoggerMessage(3012, LogLevel.Information, "This silo's partitions are assigned after {Duration}")]
    private partial void LogInPlace(TimeSpan duration);
}

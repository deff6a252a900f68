using Daybook.Diagnostics;
using Daybook.Orleans.Storage;
using Daybook.Scheduling;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Daybook.Orleans.Partitions;

/// <summary>Runs the <see cref="SiloPlacer"/> at every change of the members and once a second, and has it hand all partitions over when
/// the silo stops.</summary>
internal sealed partial class PartitionKeeper(
    SiloPartitions partitions, IClusterMembershipService members, BookSilos book, OlderSilos older, IHostApplicationLifetime application,
    Scheduler scheduler, TimeProvider time, ILogger<PartitionKeeper> log, GrainBook? grainStreams = null)
    : ILifecycleParticipant<ISiloLifecycle>, IDisposable
{
    /// <summary>A silo that joins is admitted and gets its share in a few rounds, which follow each other quickly.</summary>
    private const int QuickRounds = 10;

    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(1);

    private readonly ILogger _log = SafeLogger.Of(log);
    private readonly CancellationTokenSource _stop = new();
    private readonly TimeProvider _clock = scheduler.RunningClock(time);
    private readonly ConditionLog _failures = new(time);
    private readonly ConditionLog _damage = new(time);
    private readonly ConditionLog _mismatch = new(time);
    private Task _keeping = Task.CompletedTask;

    public void Participate(ISiloLifecycle lifecycle)
    {
        lifecycle.Subscribe(nameof(PartitionKeeper), ServiceLifecycleStage.Active, StartAsync, StopAsync);
        // Before Orleans deactivates the grains.
        lifecycle.Subscribe(nameof(SiloPartitions), ServiceLifecycleStage.BecomeActive, _ => Task.CompletedTask, LeaveAsync);
    }

    public void Dispose() => _stop.Dispose();

    private Task StartAsync(CancellationToken cancellationToken)
    {
        _keeping = KeepAsync(_stop.Token);
        return Task.CompletedTask;
    }

    private async Task StopAsync(CancellationToken cancellationToken)
    {
        await scheduler.CancelAsync(_stop).ConfigureAwait(false);
        await _keeping.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task KeepAsync(CancellationToken stopping)
    {
        await scheduler.YieldAsync().ConfigureAwait(false);
        for (var quick = QuickRounds; !stopping.IsCancellationRequested;)
        {
            var version = members.CurrentSnapshot.Version;
            try
            {
                await PutInPlaceAsync(stopping).ConfigureAwait(false);
                if (_failures.End(out var episode))
                    LogInPlace(episode.Duration);
            }
            catch (Exception e) when (!stopping.IsCancellationRequested)
            {
                if (_failures.Observe(out _))
                    LogFailed(e.Message);
            }
            await ChangeAsync(version, quick > 0 ? s_pause / QuickRounds : s_pause, stopping)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            quick = members.CurrentSnapshot.Version > version ? QuickRounds : Math.Max(0, quick - 1);
        }
    }

    /// <summary>Waits for other members, or for a pause.</summary>
    private async Task ChangeAsync(MembershipVersion known, TimeSpan pause, CancellationToken stopping)
    {
        using var over = CancellationTokenSource.CreateLinkedTokenSource(stopping);
        var change = NextAsync(known, over.Token);
        await Task.WhenAny(change, scheduler.DelayAsync(pause, _clock, over.Token)).ConfigureAwait(false);
        await scheduler.CancelAsync(over).ConfigureAwait(false);
        await change.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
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
        if (placer.Refusal is not null || !await older.SettleAsync().ConfigureAwait(false))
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
        var late = scheduler.DelayAsync(s_pause, _clock, patience.Token);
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

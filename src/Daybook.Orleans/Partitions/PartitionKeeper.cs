using Daybook.Diagnostics;
using Daybook.Orleans.Storage;
using Daybook.Scheduling;
using Microsoft.Extensions.Logging;

namespace Daybook.Orleans.Partitions;

/// <summary>
/// Sees to it that each partition is where <see cref="PartitionPlaces"/> has it: activates the grains that this silo should have and moves
/// away those that another one should. It looks at every change of the members, and once a second. When the silo stops,
/// it releases all partitions.
/// </summary>
internal sealed partial class PartitionKeeper(
    SiloPartitions partitions, IGrainFactory grains, IClusterMembershipService members, BookSilos book, RemoteSilos remote,
    OlderSilos older, Scheduler scheduler, TimeProvider time, ILogger<PartitionKeeper> log, GrainBook? grainStreams = null)
    : ILifecycleParticipant<ISiloLifecycle>, IDisposable
{
    private const int MostTogether = 16;
    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(1);

    private readonly CancellationTokenSource _stop = new();
    private readonly ConditionLog _failures = new(time);
    private readonly ConditionLog _damage = new(time);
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
        while (!stopping.IsCancellationRequested)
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
            await ChangeAsync(version, stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>Waits for other members, or for a second.</summary>
    private async Task ChangeAsync(MembershipVersion known, CancellationToken stopping)
    {
        using var over = CancellationTokenSource.CreateLinkedTokenSource(stopping);
        var change = NextAsync(known, over.Token);
        await Task.WhenAny(change, scheduler.DelayAsync(s_pause, time, over.Token)).ConfigureAwait(false);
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

    private async Task PutInPlaceAsync(CancellationToken stopping)
    {
        using var late = new CancellationTokenSource(s_pause, time);
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(late.Token, stopping);
        await book.KnownAsync(ending.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        var silos = book.Active();
        if (!await older.SettleAsync().ConfigureAwait(false) || !silos.Contains(book.Self))
            return;
        if (silos.Count > 1)
            partitions.Node.WarmUp();
        if (await partitions.Node.RefreshMovedAsync(stopping).ConfigureAwait(false) is { } damage && _damage.Observe(out _))
            LogDamaged(damage.Message);
        var places = PartitionPlaces.Of(partitions.Count, silos, partitions.Node.Moved);
        var (missing, moving) = (new List<PartitionId>(), new List<Task>());
        for (var i = 0; i < places.Length; i++)
        {
            var partition = new PartitionId(i);
            var (isMine, grain) = (places[i].Equals(book.Self), partitions.Active.GetValueOrDefault(partition));
            // Before the grain arrives, to wait for the lease; afterwards, in case the last round stopped it just as the grain came.
            if (isMine)
                partitions.Node.Start(partition);
            if (isMine && grain is null)
                missing.Add(partition);
            else if (grain is null)
                moving.Add(partitions.Node.StopAsync(partition).AsTask());
            else if (!isMine && grain.Stay.MayEnd)
                moving.Add(MoveAsync(partition, grain, places[i]));
        }
        await Task.WhenAll(moving).ConfigureAwait(false);
        foreach (var some in missing.Chunk(MostTogether))
            await Task.WhenAll(some.Select(partition => GrainOf(partition).ActivateAsync())).WaitAsync(stopping).ConfigureAwait(false);
    }

    /// <summary>Moves all partitions away as soon as the members know that this silo leaves: before, they would move back.</summary>
    private async Task LeaveAsync(CancellationToken cancellationToken)
    {
        using var patience = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var late = scheduler.DelayAsync(s_pause, time, patience.Token);
        while (members.CurrentSnapshot is var known && book.Active().Contains(book.Self) && !late.IsCompleted)
            await Task.WhenAny(NextAsync(known.Version, patience.Token), late).ConfigureAwait(false);
        await scheduler.CancelAsync(patience).ConfigureAwait(false);
        var others = book.Active();
        others.Remove(book.Self);
        var places = others.Count > 0 ? PartitionPlaces.Of(partitions.Count, others, partitions.Node.Moved) : null;
        partitions.OutlivesGrains = places is null && grainStreams is not null; // the last silo's grains write as they are deactivated
        var stopping = partitions.StopFollowingAsync();
        var moving = partitions.OutlivesGrains ? []
            : partitions.Active.Select(active => MoveAsync(active.Key, active.Value, places?[active.Key.Value], isLeaving: true));
        await Task.WhenAll([stopping, .. moving]).ConfigureAwait(false);
    }

    /// <summary>Requests go to the next silo as soon as this one has released the partition. They do not wait for the grain.</summary>
    private async Task MoveAsync(PartitionId partition, PartitionGrain grain, SiloAddress? next, bool isLeaving = false)
    {
        if (next is null || !await remote.PrepareAsync(next, partition).ConfigureAwait(false))
            await partitions.Node.PrepareToStopAsync(partition).ConfigureAwait(false);
        if (isLeaving) // the next silo may be stopping too; other partitions reach this one only until its grain is released
            await partitions.Node.SettleAsync(partition).ConfigureAwait(false);
        var releasing = partitions.ReleaseAsync(partition, grain);
        if (grain.Stay.MayEnd)
            grain.MigrateOnIdle();
        else
            grain.DeactivateOnIdle(); // a silo that leaves cannot wait for the stay to end
        await releasing.ConfigureAwait(false);
    }

    private IPartitionGrain GrainOf(PartitionId partition) => grains.GetGrain<IPartitionGrain>(partition.Value);

    [LoggerMessage(3002, LogLevel.Information, "Some partitions could not be assigned to their silos yet; retrying: {Reason}")]
    private partial void LogFailed(string reason);

    [LoggerMessage(3211, LogLevel.Warning, "Partitions may not be on the silos that they were moved to: {Reason}")]
    private partial void LogDamaged(string reason);

    [LoggerMessage(3012, LogLevel.Information, "This silo's partitions are assigned after {Duration}")]
    private partial void LogInPlace(TimeSpan duration);
}

using Daybook.Coordination;
using Daybook.Core.Log;
using Daybook.Orleans.Supervision;
using Daybook.Scheduling;

namespace Daybook.Orleans.Replicas;

/// <summary>What the replicas keep in the book's coordinator: the list of members, and one lease for each.</summary>
/// <param name="open">Waits until the coordinator is open.</param>
/// <param name="scheduler">Runs the pauses.</param>
/// <param name="time">Measures them.</param>
internal sealed class MemberStore(Func<CancellationToken, Task<ICoordinator>> open, Scheduler scheduler, [ClusterClock] TimeProvider time)
{
    private static readonly TimeSpan s_interval = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan s_usualLease = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan s_leaseMargin = TimeSpan.FromSeconds(3);

    private ICoordinator? _coordinator;

    /// <summary>The lease that a replica holds while it runs.</summary>
    public static string LeaseOf(SiloAddress silo) =>
        $"replicas/alive/{string.Concat(silo.ToParsableString().Select(c => char.IsAsciiLetterOrDigit(c) || c == '.' ? c : '-'))}";

    /// <summary>A time after which a replica that still has its lease cannot have crashed before that time began.</summary>
    public async Task<TimeSpan> OutlastLeaseAsync(CancellationToken cancellationToken) =>
        ((await CoordinatorAsync(cancellationToken).ConfigureAwait(false) as IProcessList)?.LeaseTime ?? s_usualLease) + s_leaseMargin;

    public async ValueTask<ILease> AcquireAsync(SiloAddress silo, CancellationToken cancellationToken)
    {
        var coordinator = await CoordinatorAsync(cancellationToken).ConfigureAwait(false);
        return await coordinator.AcquireAsync(LeaseOf(silo), cancellationToken).ConfigureAwait(false);
    }

    public async Task<bool> HasLeaseAsync(SiloAddress silo, CancellationToken cancellationToken)
    {
        var coordinator = await CoordinatorAsync(cancellationToken).ConfigureAwait(false);
        return await coordinator.HolderOfAsync(LeaseOf(silo), cancellationToken).ConfigureAwait(false) is not null;
    }

    /// <summary>Waits until a replica's lease is free, by acquiring and releasing it.</summary>
    /// <param name="silo">The replica.</param>
    /// <param name="unless">Is polled meanwhile, and once more at the end. True ends the wait.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    public async Task<bool> LeaseEndsAsync(SiloAddress silo, Func<Task<bool>> unless, CancellationToken cancellationToken)
    {
        using var waiting = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var ended = TakeLeaseAsync(silo, waiting.Token);
        try
        {
            while (await Task.WhenAny(ended, scheduler.DelayAsync(s_interval, time, waiting.Token)).ConfigureAwait(false) != ended)
            {
                if (await unless().ConfigureAwait(false))
                    return false;
            }
            await ended.ConfigureAwait(false);
            return !await unless().ConfigureAwait(false);
        }
        finally
        {
            await scheduler.CancelAsync(waiting).ConfigureAwait(false);
            await ended.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    public async Task<MemberList> ReadAsync(CancellationToken cancellationToken = default)
    {
        var coordinator = await CoordinatorAsync(cancellationToken).ConfigureAwait(false);
        return ListIn(await coordinator.ReadAsync(MemberList.Key, cancellationToken).ConfigureAwait(false));
    }

    /// <summary>Changes the list by compare-and-set, and starts over when another replica has written first.</summary>
    /// <param name="change">Returns null to leave the list as it is.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <returns>Whether the list was changed.</returns>
    public async Task<bool> ChangeAsync(Func<MemberList, MemberList?> change, CancellationToken cancellationToken = default)
    {
        var coordinator = await CoordinatorAsync(cancellationToken).ConfigureAwait(false);
        while (true)
        {
            var record = await coordinator.ReadAsync(MemberList.Key, cancellationToken).ConfigureAwait(false);
            if (change(ListIn(record))?.ToBytes() is not { } bytes)
                return false;
            if (await coordinator.TryPutAsync(MemberList.Key, bytes, record?.Version, cancellationToken).ConfigureAwait(false) is not null)
                return true; // otherwise perhaps only a heartbeat came in between, so the change decides again
        }
    }

    private async ValueTask<ICoordinator> CoordinatorAsync(CancellationToken cancellationToken) =>
        _coordinator ??= await open(cancellationToken).ConfigureAwait(false);

    private async Task TakeLeaseAsync(SiloAddress silo, CancellationToken cancellationToken)
    {
        var lease = await AcquireAsync(silo, cancellationToken).ConfigureAwait(false);
        await lease.DisposeAsync().ConfigureAwait(false);
    }

    private static MemberList ListIn(CoordinationRecord? record) => record is null ? MemberList.Empty : MemberList.Parse(record.Value);
}

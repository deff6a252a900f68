using Daybook.Coordination;
using Daybook.Scheduling;

namespace Daybook.Orleans.Replicas;

/// <summary>Holds this replica's lease from before its row is written until after the row marks it as dead. A lost lease is acquired
/// again.</summary>
internal sealed class ReplicaPresence(
    MemberStore store, ReplicaAdmission admission, ILocalSiloDetails self, Scheduler scheduler, TimeProvider time)
    : ILifecycleParticipant<ISiloLifecycle>, IDisposable
{
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(250);

    private readonly CancellationTokenSource _stop = new();
    private Task _holding = Task.CompletedTask;

    public void Participate(ISiloLifecycle lifecycle) =>
        lifecycle.Subscribe(nameof(ReplicaPresence), ServiceLifecycleStage.RuntimeInitialize, StartAsync, StopAsync);

    /// <summary>A host whose start has failed is disposed without being stopped.</summary>
    public void Dispose() => _stop.Cancel();

    private async Task StartAsync(CancellationToken cancellationToken)
    {
        _holding = HoldAsync(await store.AcquireAsync(self.SiloAddress, cancellationToken).ConfigureAwait(false), _stop.Token);
        await admission.RunAsync(cancellationToken).ConfigureAwait(false);
    }

    private async Task StopAsync(CancellationToken cancellationToken)
    {
        await scheduler.CancelAsync(_stop).ConfigureAwait(false);
        await _holding.WaitAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task HoldAsync(ILease lease, CancellationToken stopping)
    {
        while (true)
        {
            using var ended = CancellationTokenSource.CreateLinkedTokenSource(lease.Lost, stopping);
            await scheduler.DelayAsync(Timeout.InfiniteTimeSpan, time, ended.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await lease.DisposeAsync().ConfigureAwait(false);
            lease = await AcquireAgainAsync(stopping).ConfigureAwait(false);
        }
    }

    private async Task<ILease> AcquireAgainAsync(CancellationToken stopping)
    {
        while (true)
        {
            stopping.ThrowIfCancellationRequested();
            try
            {
                return await store.AcquireAsync(self.SiloAddress, stopping).ConfigureAwait(false);
            }
            catch (DaybookException)
            {
                // The book uses the same coordinator, and logs its failures.
                await scheduler.DelayAsync(s_pause, time, stopping).ConfigureAwait(false);
            }
        }
    }
}

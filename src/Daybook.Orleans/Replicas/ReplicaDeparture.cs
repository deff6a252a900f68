using Microsoft.Extensions.Options;
using Orleans.Configuration;

namespace Daybook.Orleans.Replicas;

/// <summary>
/// Lets a replica stop while the coordinator is down. Orleans retries each write of its status for as long as it tries to join, five
/// minutes by default, and ignores the host's shutdown timeout. Giving up is safe: the others see the replica's lease end.
/// </summary>
internal sealed class ReplicaDeparture(IOptions<ClusterMembershipOptions> options) : ILifecycleParticipant<ISiloLifecycle>
{
    private static readonly TimeSpan s_longestRetries = TimeSpan.FromSeconds(5);

    public void Participate(ISiloLifecycle lifecycle) =>
        lifecycle.Subscribe(nameof(ReplicaDeparture), ServiceLifecycleStage.Active, _ => Task.CompletedTask, StopAsync);

    private Task StopAsync(CancellationToken cancellationToken)
    {
        options.Value.MaxJoinAttemptTime = s_longestRetries;
        return Task.CompletedTask;
    }
}

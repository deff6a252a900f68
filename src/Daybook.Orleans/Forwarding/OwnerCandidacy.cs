using Daybook.Orleans.Relay;
using Daybook.Orleans.Storage;

namespace Daybook.Orleans.Forwarding;

/// <summary>
/// Has a replica compete for the book only while it is an active member, so that the others can reach the owner. A replica that stops hands
/// the book over first, and keeps forwarding until its silo has stopped.
/// </summary>
internal sealed class OwnerCandidacy(
    IBookHost host, ReplicaNetwork network, DatabaseRelay relay, IClusterMembershipService members, ILocalSiloDetails self,
    GrainBook? grainStreams = null)
    : ILifecycleParticipant<ISiloLifecycle>
{
    private BookNode? _node;

    public void Participate(ISiloLifecycle lifecycle)
    {
        lifecycle.Subscribe(nameof(OwnerCandidacy), ServiceLifecycleStage.Active, StartAsync, StopAsync);
        lifecycle.Subscribe(nameof(DatabaseRelay), ServiceLifecycleStage.RuntimeInitialize, _ => Task.CompletedTask, StopRelayAsync);
    }

    private Task StartAsync(CancellationToken cancellationToken)
    {
        _node = host.Node;
        _node.StartAll();
        network.Start(host.Node);
        return Task.CompletedTask;
    }

    private Task StopRelayAsync(CancellationToken cancellationToken)
    {
        relay.Stop();
        return Task.CompletedTask;
    }

    private async Task StopAsync(CancellationToken cancellationToken)
    {
        network.Leave();
        var isLast = !members.CurrentSnapshot.Members.Values.Any(
            member => member.Status == SiloStatus.Active && !member.SiloAddress.Equals(self.SiloAddress));
        if (_node is { } node && !(isLast && grainStreams is not null)) // the last replica's grains write as they are deactivated
            await node.StopAllAsync().WaitAsync(cancellationToken).ConfigureAwait(false);
    }
}

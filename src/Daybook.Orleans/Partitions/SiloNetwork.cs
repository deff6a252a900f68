using System.Collections.Concurrent;
using Daybook.Scheduling;

namespace Daybook.Orleans.Partitions;

/// <summary>
/// Sends messages between partitions to the silos that should have them. All that is for partitions of one silo goes together, and a
/// message of Orleans costs more than what is in it. A silo that does not have a partition passes its messages on to the grain.
/// </summary>
/// <param name="grains">Reaches partitions by their grains.</param>
/// <param name="partitions">Knows the silo of each.</param>
/// <param name="silos">Reaches the silos.</param>
/// <param name="members">Knows the status of each silo.</param>
/// <param name="self">This silo.</param>
/// <param name="scheduler">Runs the sending.</param>
internal sealed class SiloNetwork(
    GrainNetwork grains, SiloPartitions partitions, RemoteSilos silos, IClusterMembershipService members, ILocalSiloDetails self,
    Scheduler scheduler)
    : IPartitionNetwork
{
    private readonly ConcurrentDictionary<SiloAddress, Outbox<PartitionMessage>> _messages = new();

    public bool IsMember => members.CurrentSnapshot.GetSiloStatus(self.SiloAddress) == SiloStatus.Active;

    public ValueTask<byte[]> AskAsync(PartitionId partition, byte[] request, TimeSpan timeout) =>
        grains.AskAsync(partition, request, timeout);

    public void Send(PartitionId to, byte[] message)
    {
        if (partitions.PlaceOf(to) is { } silo)
            _messages.GetOrAdd(silo, static (silo, network) => network.NewOutbox(silo), this).Add(new PartitionMessage(to.Value, message));
        else
            grains.Send(to, message);
    }

    public ValueTask MoveAsync(PartitionId partition, PartitionId beside, CancellationToken cancellationToken) =>
        grains.MoveAsync(partition, beside, cancellationToken);

    private Outbox<PartitionMessage> NewOutbox(SiloAddress silo) =>
        new(grains.Log.Watching<PartitionMessage>(silos.Of(silo).ReceiveAsync), static message => message.Bytes.Length, scheduler);
}

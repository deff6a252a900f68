using Daybook.Core.Partition;

namespace Daybook.Orleans.Partitions;

/// <summary>Moves partitions between silos, from any process of the cluster.</summary>
internal sealed class GrainMover(IGrainFactory grains) : IPartitionMover
{
    public async ValueTask MoveAsync(PartitionId partition, PartitionId beside, CancellationToken cancellationToken)
    {
        try
        {
            await grains.GetGrain<IRelayGrain>(0).MoveAsync(partition.Value, beside.Value).WaitAsync(cancellationToken)
                .ConfigureAwait(false);
        }
        catch (Exception e) when (e is OrleansException or TimeoutException)
        {
            throw new DaybookException(ErrorCode.Unavailable,
                $"The silo that has partition {beside} does not answer, so it is not known whether partition {partition} moves " +
                $"there: {e.Message}", e);
        }
    }
}

using Daybook.Orleans.Replicas;
using Microsoft.Extensions.Logging;
using Orleans.Services;

namespace Daybook.Orleans.Partitions;

/// <summary>A silo that has partitions, or is about to get them.</summary>
[Alias("daybook.partitions")]
internal interface IPartitionService : IGrainService
{
    /// <summary>
    /// Has the silo get ready to own a partition: it waits for the lease, and follows the journal meanwhile. Nothing rests on this call:
    /// when it is lost, doubled or wrong, the takeover only takes longer, or a silo follows a journal until its keeper looks at what it
    /// should have.
    /// </summary>
    /// <returns>Whether the silo has caught up with the present owner in time.</returns>
    [Alias("follow")]
    [ResponseTimeout("00:00:05")]
    Task<bool> FollowAsync(int partition);

    /// <summary>What a client needs to know of the book.</summary>
    [Alias("describe")]
    [ResponseTimeout("00:00:05")]
    Task<BookDescription> DescribeAsync();

    /// <summary>Moves a partition to the silo that has another one.</summary>
    [Alias("move")]
    [ResponseTimeout("00:00:05")]
    Task MoveAsync(int partition, int beside);
}

/// <inheritdoc cref="IPartitionService"/>
internal sealed class PartitionService(
    GrainId id, global::Orleans.Runtime.Silo silo, ILoggerFactory logging, SiloPartitions partitions, IGrainFactory grains)
    : GrainService(id, silo, logging), IPartitionService
{
    private static readonly TimeSpan s_longest = TimeSpan.FromSeconds(2);

    public Task<bool> FollowAsync(int partition)
    {
        partitions.Node.WarmUp();
        return partitions.FollowAsync(new PartitionId(partition), s_longest).AsTask();
    }

    public Task<BookDescription> DescribeAsync() => Task.FromResult(partitions.Describe());

    public Task MoveAsync(int partition, int beside) => grains.GetGrain<IPartitionGrain>(beside).BringAsync(partition);
}

/// <summary>Reaches the silos that have partitions, or get them next.</summary>
internal sealed class RemoteSilos(IServiceProvider services)
{
    private readonly GrainServices<IPartitionService> _services = new(services);

    /// <summary>Has the next silo of a partition get ready, while this one still serves.</summary>
    /// <returns>False when it does not answer, or not in time.</returns>
    public async Task<bool> PrepareAsync(SiloAddress silo, PartitionId partition)
    {
        var following = Of(silo).FollowAsync(partition.Value);
        await ((Task)following).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return following.IsCompletedSuccessfully && await following.ConfigureAwait(false);
    }

    public IPartitionService Of(SiloAddress silo) => _services.Of(silo);
}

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

    /// <summary>Which book the silo has, and whether it can serve.</summary>
    [Alias("report")]
    [ResponseTimeout("00:00:03")]
    Task<byte[]> ReportAsync();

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
internal sealed class PartitionService(GrainId id, global::Orleans.Runtime.Silo silo, ILoggerFactory logging, SiloPartitions partitions)
    : GrainService(id, silo, logging), IPartitionService
{
    public Task<bool> FollowAsync(int partition) => partitions.Placer.FollowAsync(new PartitionId(partition));

    public Task<byte[]> ReportAsync() => Task.FromResult(partitions.Placer.Report());

    public Task<BookDescription> DescribeAsync() => Task.FromResult(partitions.Describe());

    public Task MoveAsync(int partition, int beside) => partitions.MoveAsync(new PartitionId(partition), new PartitionId(beside));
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

    /// <returns>Null if the silo cannot name its book yet.</returns>
    public async Task<Guid?> BookOfAsync(SiloAddress silo)
    {
        try
        {
            return (await Of(silo).DescribeAsync().ConfigureAwait(false)).Book;
        }
        catch (DaybookException)
        {
            return null;
        }
    }

    public IPartitionService Of(SiloAddress silo) => _services.Of(silo);
}

using Microsoft.Extensions.Logging;
using Orleans.Concurrency;
using Orleans.Runtime.Services;
using Orleans.Services;

namespace Daybook.Orleans.Partitions;

/// <summary>A silo that has partitions, or is about to get them.</summary>
/// <remarks>It also takes the answers to the silo's own questions. An observer would get none once the silo has begun to stop, and the
/// calls of its grains would hold up the stop until they time out.</remarks>
[Alias("daybook.partitions")]
internal interface IPartitionService : IGrainService, IAnswers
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

    /// <summary>Takes messages between partitions. They may be lost.</summary>
    [Alias("receive")]
    [OneWay]
    Task ReceiveAsync([Immutable] PartitionMessage[] messages);

    /// <inheritdoc cref="IRelayGrain.AskAsync"/>
    [Alias("ask")]
    [OneWay]
    Task AskAsync(int partition, IAnswers asker, [Immutable] Letter[] questions);

    /// <inheritdoc cref="IPartitionNetwork.AskAsync"/>
    [Alias("request")]
    Task<byte[]> RequestAsync(int partition, [Immutable] byte[] request, TimeSpan timeout);

    /// <inheritdoc cref="IRelayGrain.DescribeAsync"/>
    [Alias("describe")]
    [ResponseTimeout("00:00:05")]
    Task<BookDescription> DescribeAsync();

    /// <inheritdoc cref="IRelayGrain.MoveAsync"/>
    [Alias("move")]
    [ResponseTimeout("00:00:05")]
    Task MoveAsync(int partition, int beside);
}

/// <summary>A message between partitions.</summary>
/// <param name="To">The number of the partition that it is for.</param>
/// <param name="Bytes">Its bytes.</param>
[GenerateSerializer]
[Immutable]
[Alias("daybook.message")]
internal readonly record struct PartitionMessage([property: Id(0)] int To, [property: Id(1)] byte[] Bytes);

/// <inheritdoc cref="IPartitionService"/>
internal sealed class PartitionService(GrainId id, global::Orleans.Runtime.Silo silo, ILoggerFactory logging, SiloPartitions partitions,
    MoveRehearsal rehearsal, GrainNetwork grains)
    : GrainService(id, silo, logging), IPartitionService
{
    private static readonly TimeSpan s_longest = TimeSpan.FromSeconds(2);

    public async Task<bool> FollowAsync(int partition)
    {
        await rehearsal.Done;
        return await partitions.FollowAsync(new PartitionId(partition), s_longest);
    }

    public Task ReceiveAsync(PartitionMessage[] messages)
    {
        foreach (var (to, bytes) in messages)
        {
            var partition = new PartitionId(to);
            if (partitions.Active.TryGetValue(partition, out var grain))
                grain.Receive(bytes);
            else
                grains.Send(partition, bytes);
        }
        return Task.CompletedTask;
    }

    public Task AnswerAsync(Letter[] answers) => grains.AnswerAsync(answers);

    public Task AskAsync(int partition, IAnswers asker, Letter[] questions) =>
        grains.ForwardAsync(new PartitionId(partition), asker, questions);

    public Task<byte[]> RequestAsync(int partition, byte[] request, TimeSpan timeout) =>
        grains.AskAsync(new PartitionId(partition), request, timeout).AsTask();

    public Task<BookDescription> DescribeAsync() => grains.GrainOf(default).DescribeAsync();

    public Task MoveAsync(int partition, int beside) => grains.GrainOf(new PartitionId(beside)).BringAsync(partition);
}

/// <summary>Reaches the silos that have partitions, or get them next.</summary>
internal sealed class RemoteSilos(IServiceProvider services)
{
    private readonly Lazy<Services> _services = new(() => new Services(services));

    /// <summary>Has the next silo of a partition get ready, while this one still serves.</summary>
    /// <returns>False when it does not answer, or not in time.</returns>
    public async Task<bool> PrepareAsync(SiloAddress silo, PartitionId partition)
    {
        var following = Of(silo).FollowAsync(partition.Value);
        await ((Task)following).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return following.IsCompletedSuccessfully && await following.ConfigureAwait(false);
    }

    /// <summary>Reaches a silo.</summary>
    public IPartitionService Of(SiloAddress silo) => _services.Value.Of(silo);

    private sealed class Services(IServiceProvider services) : GrainServiceClient<IPartitionService>(services)
    {
        public IPartitionService Of(SiloAddress silo) => GetGrainService(silo);
    }
}

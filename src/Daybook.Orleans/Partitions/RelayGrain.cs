using Microsoft.Extensions.DependencyInjection;
using Orleans.Concurrency;

namespace Daybook.Orleans.Partitions;

/// <summary>
/// Passes a client's calls on to a silo of the book. A gateway that has not called <c>OnSilos</c> cannot route to partitions, because it
/// lacks their directory and placement. This grain needs neither, and runs on whichever gateway gets the call.
/// </summary>
[Alias("daybook.relay")]
internal interface IRelayGrain : IGrainWithIntegerKey
{
    /// <inheritdoc cref="IPartitionGrain.AskAsync"/>
    [Alias("ask")]
    [OneWay]
    Task AskAsync(int partition, IAnswers asker, [Immutable] Letter[] questions);

    /// <inheritdoc cref="IPartitionGrain.DescribeAsync"/>
    [Alias("describe")]
    [ResponseTimeout("00:00:05")]
    Task<BookDescription> DescribeAsync();

    /// <summary>Has a partition move to the silo that has another one.</summary>
    [Alias("move")]
    [ResponseTimeout("00:00:05")]
    Task MoveAsync(int partition, int beside);
}

/// <inheritdoc cref="IRelayGrain"/>
[StatelessWorker(1)]
[Reentrant]
internal sealed class RelayGrain(IServiceProvider services) : Grain, IRelayGrain
{
    private readonly BookSilos _silos = ActivatorUtilities.CreateInstance<BookSilos>(services);
    private readonly RemoteSilos _remote = new(services);

    public Task AskAsync(int partition, IAnswers asker, Letter[] questions) => SiloFor(partition).AskAsync(partition, asker, questions);

    public Task<BookDescription> DescribeAsync() => SiloFor(0).DescribeAsync();

    public Task MoveAsync(int partition, int beside) => SiloFor(beside).MoveAsync(partition, beside);

    /// <summary>This silo if it has the book; otherwise one that is likely to have the partition.</summary>
    private IPartitionService SiloFor(int partition)
    {
        var silos = _silos.Among(_silos.Active());
        return _remote.Of(silos.Contains(_silos.Self) ? _silos.Self : silos.MaxBy(silo => PartitionPlaces.Score(silo, (ulong)partition))!);
    }
}

namespace Daybook.Orleans.Partitions;

/// <summary>
/// Reaches partitions from a silo that is a client of the book, through a silo that hosts it. Each request is a call with a reply: a silo
/// that has begun to stop gets no calls to its observers, and its grains write their states then.
/// </summary>
internal sealed class BookSiloNetwork(BookSilos silos, RemoteSilos remote, TimeProvider time) : IPartitionNetwork
{
    public Task<BookDescription> DescribeAsync() => SiloFor(default).DescribeAsync();

    public async ValueTask<byte[]> AskAsync(PartitionId partition, byte[] request, TimeSpan timeout)
    {
        var silo = SiloFor(partition);
        try
        {
            return await silo.RequestAsync(partition.Value, request, timeout).WaitAsync(timeout, time).ConfigureAwait(false);
        }
        catch (Exception e) when (e is not DaybookException)
        {
            throw new InDoubtException(ErrorCode.Unavailable, $"No response came from partition {partition}: {e.Message}", e);
        }
    }

    public void Send(PartitionId to, byte[] message) => throw new InvalidOperationException("A client owns no partitions.");

    public async ValueTask MoveAsync(PartitionId partition, PartitionId beside, CancellationToken cancellationToken)
    {
        try
        {
            await SiloFor(beside).MoveAsync(partition.Value, beside.Value).WaitAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (Exception e) when (e is OrleansException or TimeoutException)
        {
            throw new DaybookException(ErrorCode.Unavailable,
                $"It is not known whether partition {partition} is being moved: {e.Message}", e);
        }
    }

    /// <summary>The silo that is most likely to have a partition.</summary>
    private IPartitionService SiloFor(PartitionId partition) => remote.Of(
        silos.Active().MaxBy(silo => PartitionPlaces.Score(silo, (ulong)partition.Value))
        ?? throw new DaybookException(ErrorCode.NotOwner, "No active silo hosts the book. Call OnSilos in at least one silo."));
}

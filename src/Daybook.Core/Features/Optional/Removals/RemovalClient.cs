using Daybook.Core.Log;
using Daybook.Core.Rpc;
using Daybook.Scheduling;

namespace Daybook.Core.Features;

/// <summary>Places orders to remove stored bytes, and follows them, from any process of a book.</summary>
/// <param name="partitions">Reaches the owners.</param>
/// <param name="scheduler">Runs the waits.</param>
/// <param name="time">Measures them.</param>
internal sealed class RemovalClient(IPartitionClient partitions, Scheduler scheduler, TimeProvider time)
{
    private static readonly Backoff s_pauses = new(TimeSpan.FromMilliseconds(20), TimeSpan.FromSeconds(1));

    /// <summary>Stores an order. From then on it is carried out, whatever becomes of the caller.</summary>
    /// <returns>False if an unfinished order with other content has its id.</returns>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the book is below level 0.3.0.</exception>
    public ValueTask<bool> PlaceAsync(RemovalOrder order, CancellationToken cancellationToken) =>
        partitions.QueryAsync(new PlaceRemovalQuery(default, order), cancellationToken);

    /// <summary>The unfinished orders.</summary>
    public ValueTask<RemovalStatus[]> ListAsync(CancellationToken cancellationToken) =>
        partitions.QueryAsync(new RemovalsQuery(default), cancellationToken);

    /// <summary>Waits until no unfinished order has an id. It outlasts changes of owner and outages of the stores.</summary>
    /// <param name="id">The id.</param>
    /// <param name="cancellationToken">Stops waiting. The order continues.</param>
    public async ValueTask WaitAsync(string id, CancellationToken cancellationToken)
    {
        for (var looks = 1; ; looks++)
        {
            try
            {
                if (!Array.Exists(await ListAsync(cancellationToken).ConfigureAwait(false), each => each.Id == id))
                    return;
            }
            catch (DaybookException e) when (e.IsTransient || e is InDoubtException)
            {
                // The next look may find an owner.
            }
            await scheduler.DelayAsync(s_pauses.After(looks), scheduler.RunningClock(time), cancellationToken).ConfigureAwait(false);
        }
    }
}

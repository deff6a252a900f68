using Daybook.Diagnostics;
using Daybook.Orleans.Partitions;
using Daybook.Scheduling;
using Microsoft.Extensions.Logging;

namespace Daybook.Orleans.Routing;

/// <summary>Reaches a book whose partitions are spread over silos.</summary>
internal abstract class SpreadNetwork(Scheduler scheduler, TimeProvider time, ILoggerFactory logging)
    : ClusterNetwork(scheduler, time, new SafeLoggerFactory(logging))
{
    /// <summary>Asks the silos which book they have.</summary>
    /// <param name="known">The book to prefer if they disagree; null for any.</param>
    public abstract Task<BookDescription> DescribeAsync(Guid? known);

    public sealed override async ValueTask MoveAsync(PartitionId partition, PartitionId beside, CancellationToken cancellationToken)
    {
        try
        {
            await RequestMoveAsync(partition.Value, beside.Value).WaitAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (Exception e) when (e is OrleansException or TimeoutException)
        {
            throw new DaybookException(ErrorCode.Unavailable,
                $"The silo that hosts partition {beside} did not respond, so it is not known whether partition {partition} is being " +
                $"moved there: {e.Message}", e);
        }
    }

    /// <inheritdoc cref="IPartitionService.MoveAsync"/>
    protected abstract Task RequestMoveAsync(int partition, int beside);
}

using Daybook.Core.Partition;
using Daybook.Projections;
using Daybook.Scheduling;

namespace Daybook.Core.Features;

/// <summary>The events at which projections and reactions are parked. Once such an event is deleted, a retry passes over it.</summary>
internal sealed class ParkedConsumers(Book book) : IDataPlace
{
    private const int MostLooks = 10;

    private static readonly Backoff s_pauses = new(TimeSpan.FromMilliseconds(5), TimeSpan.FromSeconds(5));

    public async ValueTask EditAsync(PartitionOwner owner, IDataEditor editor, CancellationToken cancellationToken)
    {
        if (!editor.Scope.DeletesEvents)
            return;
        if (editor.Scope.Kind == RemovalKind.Deletion)
            await WaitForOrderedConsumersAsync(owner, cancellationToken).ConfigureAwait(false);
        foreach (var status in book.Running.Status.Where(status => status.Partition == owner.Id))
        {
            if (status.ParkedAt is { } parked && await editor.EditAsync(parked, cancellationToken).ConfigureAwait(false) is null)
                book.Running.Retry(status.Projection.Name, owner.Id);
        }
    }

    /// <summary>An ordered consumer does not restart with this partition, so it may still park at an event that it read before the edit.
    /// One that is far behind or has an outage delays the deletion by only a few seconds.</summary>
    private async ValueTask WaitForOrderedConsumersAsync(PartitionOwner owner, CancellationToken cancellationToken)
    {
        var head = owner.Feed.Head;
        var clock = book.Scheduler.RunningClock(book.Time);
        for (var looks = 1; looks <= MostLooks && book.Running.Status.Any(IsOnItsWay); looks++)
            await book.Scheduler.DelayAsync(s_pauses.After(looks), clock, cancellationToken).ConfigureAwait(false);

        bool IsOnItsWay(ProjectionStatus status) =>
            status.Partition == owner.Id && status.Checkpoint < head && status.Order != ProjectionOrder.ByPartition
            && status.State is not (ProjectionState.Parked or ProjectionState.Paused or ProjectionState.Stopped);
    }
}

using Daybook.Core.Log;

namespace Daybook.Projections;

/// <summary>Explains the order of a build in its status, and reports a build that lacks the order which its projection relies on. That
/// is about the whole build, so only the lead partition reports it and stores an operator's acceptance. Thread-safe.</summary>
/// <param name="rule">What the projection asks for.</param>
/// <param name="writer">The build.</param>
/// <param name="site">The place of this process.</param>
/// <param name="record">Stores the acceptance.</param>
/// <param name="order">Knows the lead partition; null if there is none.</param>
internal sealed class OrderReport(
    OrderRule rule, IProjectionWriter writer, ReadModelSite site, IncompleteRecord record, BuildOrder? order)
{
    // False until the record was read, so that an accepted build is not reported during its start.
    private volatile bool _isUnaccepted;
    private volatile bool _isAccepted;
    private volatile bool _hasStarted;

    public ProjectionStatus Describe(ProjectionStatus status) => status with
    {
        OrderReason = ReasonOf(status),
        IsOutOfOrder = _isUnaccepted && !_isAccepted && status.IsCurrent && LacksOrder(status),
    };

    /// <summary>Call it after each claim, when the status has the stored view.</summary>
    public async ValueTask LoadAsync(ProjectionStatus status, CancellationToken cancellationToken)
    {
        _hasStarted = true;
        if (_isUnaccepted || _isAccepted || !LacksOrder(status))
            return;
        if ((await record.ReadAsync(writer.Projection, cancellationToken).ConfigureAwait(false)).UnorderedBuild == writer.Build)
            _isAccepted = true;
        else
            _isUnaccepted = true;
    }

    /// <inheritdoc cref="IProjections.AcceptOrderAsync"/>
    public async ValueTask AcceptAsync(ProjectionStatus status, CancellationToken cancellationToken)
    {
        var label = writer.Projection.Label;
        if (!_hasStarted)
            throw new DaybookException(ErrorCode.Unavailable, $"{label} has not started yet, so its order is not known. Try again.");
        if (!LacksOrder(status))
            throw new DaybookException(ErrorCode.InvalidArgument, $"{label} has the order that it needs, so there is nothing to accept.");
        await record.AcceptOrderAsync(writer.Projection, writer.Build, cancellationToken).ConfigureAwait(false);
        _isAccepted = true;
    }

    private bool LacksOrder(ProjectionStatus status) =>
        site.Partitions() > 1 && status.Partition == (order?.Lead?.Partition ?? default)
        && !rule.IsMetBy(status.Order, status.HasLeftOrder);

    private string? ReasonOf(ProjectionStatus status)
    {
        if (site.Partitions() == 1)
            return "With one partition, all orders are the same.";
        if (status.HasLeftOrder)
            return "It left the order when other partitions passed a parked one.";
        if (status.Order != ProjectionOrder.ByPartition)
            return status.Order == rule.Wanted ? rule.Reason : "The build began before the projection asked for another order.";
        if (!_hasStarted)
            return null;
        return !rule.WantsMerge ? rule.Reason
            : OrderRule.ObstacleOf(writer, site.IsSpread) ?? "The build began by partition, as declared then or in an earlier release.";
    }
}

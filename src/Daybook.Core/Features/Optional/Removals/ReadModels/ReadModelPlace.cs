using Daybook.Core.Log;
using Daybook.Core.Partition;

namespace Daybook.Core.Features;

/// <summary>The application's read models, as a place that removals must reach. See docs/design/rebuilds.md.</summary>
internal sealed class ReadModelPlace(RemovalHost host, BookProjections projections, RefoldJob job) : IDataPlace
{
    public ValueTask CheckAsync(PartitionOwner owner, RemovalScope scope, IRemovalFindings findings, CancellationToken cancellationToken) =>
        new RefoldCheck(host, job, owner.Id, scope, findings).RunAsync(projections, cancellationToken);

    public ValueTask<bool> FollowAsync(
        PartitionOwner owner, RemovalOrder order, RemovalScope scope, IRemovalFindings findings, CancellationToken cancellationToken)
    {
        var followed = job.Follow(order.Token, scope, owner.Id);
        if (followed.Outcome is not { Findings: var left } outcome || !outcome.Owned.Contains(owner.Id))
            return new(false);
        if (!scope.Force && left.FirstOrDefault(each => each.Hold == ReadModelHold.Obstacle) is { } obstacle)
            throw new DaybookException(ErrorCode.Unavailable, $"{obstacle.Text} To complete the removal anyway, repeat it with Force.");
        if (left.Contains(ReadModelFinding.Pending))
            return new(false);
        followed.IsSettled = true;
        if (left.Any(each => each.Hold == ReadModelHold.Obstacle))
            job.Pass(followed);
        foreach (var each in left)
            findings.Remains(each.Text);
        return new(true);
    }
}

using Daybook.Projections;

namespace Daybook;

/// <summary>
/// Shows and controls the projections that run in this process, and waits for projections wherever they run. It is not disposable, so a
/// container cannot close the book's projections.
/// </summary>
internal sealed class RoutedProjections(IBookHost host) : IProjections
{
    public IReadOnlyList<ProjectionId> Registered => host.Local?.Running.Registered ?? [];

    public IReadOnlyList<ProjectionStatus> Status => host.Local?.Running.Status ?? [];

    private BookProjections Running => host.Local?.Running ?? throw new DaybookException(ErrorCode.NotOwner,
        "A client cannot retry, skip or accept a projection. Make the call on the silo that owns the partition.");

    public async ValueTask WaitForAsync(string projection, Position position, CancellationToken cancellationToken = default)
    {
        var client = await host.ConnectedAsync(cancellationToken).ConfigureAwait(false);
        await client.Partitions.ProjectedAsync(projection, position, cancellationToken).ConfigureAwait(false);
    }

    public void Retry(string projection, PartitionId partition) => Running.Retry(projection, partition);

    public void Skip(string projection, Position position) => Running.Skip(projection, position);

    public ValueTask AcceptIncompleteAsync(string projection, PartitionId partition, CancellationToken cancellationToken = default) =>
        Running.AcceptIncompleteAsync(projection, partition, cancellationToken);
}

using Daybook.Projections;

namespace Daybook;

/// <summary>The projections of this process, and waits for those of every other.</summary>
internal sealed class RoutedProjections(IProjections here, BookClient client) : IProjections
{
    public IReadOnlyList<ProjectionId> Registered => here.Registered;

    public IReadOnlyList<ProjectionStatus> Status => here.Status;

    public ValueTask WaitForAsync(string projection, Position position, CancellationToken cancellationToken = default) =>
        client.ProjectedAsync(projection, position, cancellationToken);

    public void Retry(string projection, PartitionId partition) => here.Retry(projection, partition);

    public void Skip(string projection, Position position) => here.Skip(projection, position);
}
